// Small valid media files for the tests of previews.
import type { Page } from 'playwright-core'

/** One page of text. The viewer runs `script` when it opens the document. */
export function pdfWith(script: string): string {
  const drawing = 'BT /F 24 Tf 40 340 Td (Quarterly report) Tj ET'
  const objects = [
    `<</Type/Catalog/Pages 2 0 R/OpenAction<</S/JavaScript/JS<${Buffer.from(script).toString('hex')}>>>>>`,
    '<</Type/Pages/Kids[3 0 R]/Count 1>>',
    '<</Type/Page/Parent 2 0 R/MediaBox[0 0 300 400]/Contents 4 0 R/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>',
    `<</Length ${drawing.length}>>stream\n${drawing}\nendstream`,
  ]
  let [body, index] = ['%PDF-1.4\n', 'xref\n0 5\n0000000000 65535 f \n']
  for (const [at, object] of objects.entries()) {
    index += `${String(body.length).padStart(10, '0')} 00000 n \n`
    body += `${at + 1} 0 obj\n${object}\nendobj\n`
  }
  return `${body}${index}trailer\n<</Size 5/Root 1 0 R>>\nstartxref\n${body.length}\n%%EOF\n`
}

/** A WAV file with one channel of 8,000 bytes per second. */
export function silence(seconds: number): Buffer {
  const samples = Buffer.alloc(seconds * 8000, 128)
  const words = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer)
  const format = words(16, 0x10001, 8000, 8000, 0x80001)
  return Buffer.concat([
    Buffer.from('RIFF'),
    words(36 + samples.length),
    Buffer.from('WAVEfmt '),
    format,
    Buffer.from('data'),
    words(samples.length),
    samples,
  ])
}

/** Records a WebM video that is 300 pixels wide. */
export async function recordVideo(page: Page): Promise<Buffer> {
  const bytes = await page.evaluate<number[]>(`new Promise((resolve) => {
    const context = document.createElement('canvas').getContext('2d')
    const timer = setInterval(() => context.fillRect(0, 0, 300 * Math.random(), 150), 20)
    const recorder = new MediaRecorder(context.canvas.captureStream(), { mimeType: 'video/webm' })
    const chunks = []
    recorder.ondataavailable = ({ data }) => data.size > 0 && chunks.push(data) === 3 && recorder.stop()
    recorder.onstop = async () => resolve([...new Uint8Array(await new Blob(chunks).arrayBuffer())], clearInterval(timer))
    recorder.start(50)
  })`)
  return Buffer.from(bytes)
}
