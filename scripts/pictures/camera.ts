// Takes the pictures of a scene, which is a running server or cluster with its dashboard open in a browser.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Locator, Page } from 'playwright-core'
import type { Visit } from '../../test/support/dashboard.ts'
import { root } from '../../test/support/program.ts'

export interface Scene<Stage extends Visit> {
  /** Starts the server or cluster, fills it and signs in. Whatever must be stopped afterwards goes on `running`. */
  prepare(browser: Browser, running: AsyncDisposableStack): Promise<Stage>
  /** WebP's quality, from 0 to 100. */
  readonly quality: number
  /** Each function arranges the page for the picture of its name, and returns the part to show, or the page for the whole window. */
  readonly pictures: Readonly<Record<string, (stage: Stage) => Promise<Locator | Page>>>
}

/** Starts the scene only if it has one of the named pictures. @returns the problems that its page has reported. */
export async function takePictures<Stage extends Visit>(
  browser: Browser,
  scene: Scene<Stage>,
  names: readonly string[],
): Promise<string[]> {
  const wanted = Object.entries(scene.pictures).filter(([name]) => names.includes(name))
  if (wanted.length === 0) return []
  await using running = new AsyncDisposableStack()
  const stage = await scene.prepare(browser, running)
  for (const [name, arrange] of wanted) {
    const png = await (await arrange(stage)).screenshot({ animations: 'disabled' })
    const webp = await toWebp(browser, png, scene.quality)
    writeFileSync(join(root, 'docs', 'pictures', `${name}.webp`), webp)
    console.log(`${name}.webp: ${Math.round(webp.length / 1000)} kB`)
  }
  return stage.problems
}

/** WebP keeps the package small. Playwright cannot write that format, so a canvas in an empty page converts the picture. */
async function toWebp(browser: Browser, png: Buffer, quality: number): Promise<Buffer> {
  await using page = await browser.newPage()
  const url = await page.evaluate<string>(`(async () => {
    const image = Object.assign(new Image(), { src: 'data:image/png;base64,${png.toString('base64')}' })
    await image.decode()
    const canvas = Object.assign(document.createElement('canvas'), { width: image.width, height: image.height })
    canvas.getContext('2d').drawImage(image, 0, 0)
    return canvas.toDataURL('image/webp', ${quality / 100})
  })()`)
  return Buffer.from(url.slice(url.indexOf(',') + 1), 'base64')
}
