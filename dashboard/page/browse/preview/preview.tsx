// Preview: shows images, audio and video in native elements, which run no scripts, a PDF in its viewer, and anything else as text or hex.
import { useState } from 'preact/hooks'
import { isMediaType, mediaTypes } from '../../../contract/browse.ts'
import { apiUrl, formatBytes, Loaded, request, useFetched } from '../../kit/mod.ts'
import type { Item } from '../item.ts'
import { text } from '../texts.ts'
import { decode, ENCODINGS, encodingOf, hexLines } from './decode.ts'
import { PDF_TYPE, Pdf } from './pdf.tsx'

const TEXT_BYTES = 64 << 10
const HEX_BYTES = 4 << 10
const IMAGE_BYTES_MAX = 32 << 20

interface Props {
  readonly item: Item
  readonly name: string
  readonly size: number
  /** Changes whenever the content changes. */
  readonly stamp: string | number
  readonly type?: string
}

function Bytes({ item, size }: Props) {
  const [chosen, setChosen] = useState<string>()
  const isCut = size > TEXT_BYTES
  const head = useFetched(async (signal) => {
    const response = await request(`browse/${item.browser}/content`, item.query, {
      signal,
      headers: { range: `bytes=0-${TEXT_BYTES - 1}` },
    })
    const bytes = new Uint8Array(await response.arrayBuffer())
    return { bytes, guessed: encodingOf(bytes, isCut) }
  }, [])
  const form = chosen ?? head.value?.guessed ?? 'hex'
  const shownBytes = form === 'hex' ? HEX_BYTES : TEXT_BYTES
  return (
    <Loaded from={head}>
      {({ bytes }) => (
        <figure class="stack tight" aria-label={text.preview}>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
          <pre class="browse-preview" data-form={form} tabIndex={0}>
            {form === 'hex' ? hexLines(bytes.subarray(0, HEX_BYTES)) : decode(bytes, form, isCut)}
          </pre>
          <div class="browse-line">
            <small>{size > shownBytes && text.onlyFirst(formatBytes(shownBytes))}</small>
            <select class="small" aria-label={text.readAs} value={form} onChange={(event) => setChosen(event.currentTarget.value)}>
              <option value="hex">{text.hex}</option>
              {ENCODINGS.map((name) => (
                <option key={name} value={name}>
                  {name.toUpperCase()}
                </option>
              ))}
            </select>
          </div>
        </figure>
      )}
    </Loaded>
  )
}

function Content(props: Props) {
  const { item, name, size, stamp, type = '' } = props
  const [hasFailed, setFailed] = useState(false)
  const extension = /\.(\w+)$/.exec(name.toLowerCase())?.[1] ?? ''
  const as = isMediaType(type) ? type : mediaTypes.get(extension)
  const isImage = as?.startsWith('image')
  if (size === 0) return <p class="muted">{text.noBytes}</p>
  if (type === PDF_TYPE || extension === 'pdf') return <Pdf item={item} size={size} />
  if (!as || hasFailed || (isImage && size > IMAGE_BYTES_MAX)) return <Bytes {...props} />
  const media = {
    class: 'browse-preview',
    src: apiUrl(`browse/${item.browser}/content`, { ...item.query, as, stamp }),
    onError: () => setFailed(true),
  }
  if (isImage) return <img {...media} alt={text.preview} draggable={false} />
  const Player = as.startsWith('audio') ? 'audio' : 'video'
  return <Player {...media} controls preload="metadata" aria-label={text.preview} />
}

export const Preview = (props: Props) => <Content key={JSON.stringify([props.item, props.stamp, props.size])} {...props} />
