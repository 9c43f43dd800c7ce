// Pdf: shows a document in the browser's own viewer, which runs outside the dashboard's origin.
//
// The viewer gets a blob. A document can read its own URL, so that URL must not contain the session's token. The blob's type is fixed,
// so the browser never interprets the bytes as a page.
import { formatBytes, Loaded, request, useFetched } from '../../kit/mod.ts'
import type { Item } from '../item.ts'
import { text } from '../texts.ts'

export const PDF_TYPE = 'application/pdf'
const PDF_BYTES_MAX = 64 << 20

function Viewer({ item }: { item: Item }) {
  const blobUrl = useFetched(async (signal) => {
    const bytes = await (await request(`browse/${item.browser}/content`, item.query, { signal })).blob()
    const url = URL.createObjectURL(new Blob([bytes], { type: PDF_TYPE }))
    signal.addEventListener('abort', () => URL.revokeObjectURL(url))
    return url
  }, [])
  return (
    <Loaded from={blobUrl}>
      {(url) => (
        <div class="stack tight">
          <iframe class="browse-preview" title={text.preview} src={`${url}#navpanes=0&view=FitH`} />
          <a href={url} target="_blank" rel="noreferrer">
            {text.openInTab}
          </a>
        </div>
      )}
    </Loaded>
  )
}

export function Pdf({ item, size }: { item: Item; size: number }) {
  if (!navigator.pdfViewerEnabled) return <p class="muted">{text.noPdfViewer}</p>
  return size > PDF_BYTES_MAX ? <p class="muted">{text.tooLargeToShow(formatBytes(PDF_BYTES_MAX))}</p> : <Viewer item={item} />
}
