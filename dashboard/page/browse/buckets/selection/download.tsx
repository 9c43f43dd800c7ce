// DownloadButton: downloads one object as it is, and any other selection as a ZIP archive.
import { useState } from 'preact/hooks'
import type { PreparedArchive, Selection } from '../../../../contract/browse.ts'
import { apiUrl, notify, request } from '../../../kit/mod.ts'
import { selectionText } from './texts.ts'

async function urlOf({ bucket, prefix, names }: Selection): Promise<string> {
  const isOneObject = names !== 'all' && names.length === 1 && !names[0]?.endsWith('/')
  if (isOneObject) return apiUrl('browse/buckets/content', { bucket, key: prefix + names[0] })
  const response = await request('browse/buckets/archive', { bucket, prefix }, { method: 'POST', body: JSON.stringify({ names }) })
  const { id }: PreparedArchive = await response.json()
  return apiUrl('browse/buckets/archive', { id })
}

export function DownloadButton({ label, selection }: { label: string; selection: Selection }) {
  const [isBusy, setBusy] = useState(false)
  async function download(): Promise<void> {
    setBusy(true)
    await urlOf(selection).then(
      (href) => Object.assign(document.createElement('a'), { href, download: '' }).click(),
      (error: Error) => notify(`${label}: ${error.message}`, 'error'),
    )
    setBusy(false)
  }
  return (
    <button type="button" aria-busy={isBusy} onClick={() => isBusy || download()}>
      {isBusy ? selectionText.preparing : label}
    </button>
  )
}
