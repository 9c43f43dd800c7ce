// PathSection: one numbered section of the data path, with an explanation next to its diagram.
import type { ComponentChildren } from 'preact'

export type SectionId = 'lookup' | 'objects' | 'hash' | 'crush' | 'osds' | 'times' | 'copies'

export const PathSection = ({ id, title, why, children }: { id: SectionId; title: string; why: string; children: ComponentChildren }) => (
  <section id={`follow-${id}`} class="follow-station card" aria-label={title} tabIndex={-1}>
    <div class="stack tight">
      <h2>{title}</h2>
      <p class="muted">{why}</p>
    </div>
    <div class="stack">{children}</div>
  </section>
)

export function showSection(id: SectionId): void {
  const station = document.getElementById(`follow-${id}`)
  station?.focus({ preventScroll: true })
  station?.scrollIntoView()
}
