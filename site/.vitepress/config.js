// The manual as a website. `npm run docs` builds it into site/dist, and serves it on loopback.
// VitePress is a dependency of this folder alone, so that the project's `npm ci` does not install it.
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig } from 'vitepress'
import { asOnGitHub, slugify } from './markdown.js'
import { sidebar } from './sidebar.js'

const root = join(import.meta.dirname, '../..')
const linkedFiles = new Set()

export default defineConfig({
  title: 'Sepiola',
  description: 'A distributed object store that works like Ceph',
  srcDir: root,
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  metaChunk: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify },
    config: (md) => asOnGitHub(md, root, linkedFiles),
  },
  themeConfig: {
    logoLink: '/README.html',
    nav: [
      { text: 'Manual', link: '/docs/README' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar: sidebar(root, 'docs/README.md'),
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true, miniSearch: { searchOptions: { combineWith: 'AND' } } } },
  },
  vite: {
    // The pages are outside this folder, so they cannot find Vue. The compiled pages run inside it, where Node finds it.
    plugins: [{ name: 'external-vue', enforce: 'pre', resolveId: (id, _, { ssr }) => (ssr && id.split('/')[0] === 'vue' ? false : null) }],
    // The search index is one large chunk, which loads with the first search.
    build: { chunkSizeWarningLimit: 4000 },
  },
  buildEnd({ outDir }) {
    writeFileSync(join(outDir, 'index.html'), '<!doctype html><meta http-equiv="refresh" content="0; url=/README.html">')
    for (const file of linkedFiles) cpSync(join(root, file), join(outDir, `${file}.txt`))
  },
})
