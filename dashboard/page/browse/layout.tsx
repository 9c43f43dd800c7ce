// The layout of a browser: a listing, and a panel for the selected item or the folder. On a phone, the item replaces the listing.
import './browse.css'
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { Value } from '../../contract/browse.ts'
import { apiUrl, Card, formatBytes, href, type Query, session } from '../kit/mod.ts'
import type { Item } from './item.ts'
import { Name } from './parts/name.tsx'
import { text } from './texts.ts'
import type { Destination } from './uploads/queue.ts'
import { UploadButton, Uploads, useDrop } from './uploads/uploads.tsx'

export type Crumb = readonly [name: string, link: string]

export function Browser(props: {
  crumbs: readonly Crumb[]
  /** Absent if uploads are not possible here. */
  destination?: Destination
  /** Shown after the path. */
  mark?: ComponentChildren
  tools?: ComponentChildren
  panel?: ComponentChildren
  children: ComponentChildren
}) {
  const { crumbs, destination } = props
  const here = useRef<HTMLAnchorElement>(null)
  const isDropping = useDrop(destination)
  // The link that led here has been removed, so the focus was lost.
  useEffect(() => {
    if (document.activeElement === document.body) here.current?.focus()
  }, [])
  return (
    <>
      <Uploads />
      <div class="browse">
        <Card class={`browse-list ${isDropping ? 'browse-dropping' : ''}`}>
          <div class="card-head">
            <nav class="browse-crumbs" aria-label={text.path}>
              {crumbs.map(([name, link], at) => (
                <a key={link} href={link} {...(at === crumbs.length - 1 && { ref: here, 'aria-current': 'location' as const })}>
                  <Name of={name} />
                </a>
              ))}
              {props.mark && <span class="browse-mark">{props.mark}</span>}
            </nav>
            <div class="row">
              {props.tools}
              {destination && <UploadButton destination={destination} isFolder />}
              {destination && <UploadButton destination={destination} />}
            </div>
          </div>
          {props.children}
          {destination && <small class="browse-hint">{text.dropHint}</small>}
        </Card>
        {props.panel}
      </div>
    </>
  )
}

/** The panel of the selected item. Takes the focus and returns it to the row on close. @param back the URL without the item. */
export function ItemPanel({
  name,
  back,
  action,
  children,
}: {
  name: string
  back: string
  action: ComponentChildren
  children: ComponentChildren
}) {
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    const row = document.querySelector<HTMLElement>('.browse-list tr[aria-current] a')
    heading.current?.focus()
    return () => void requestAnimationFrame(() => document.activeElement === document.body && row?.focus())
  }, [])
  return (
    <section class="card browse-item" aria-label={text.details}>
      <div class="card-head">
        <h2 ref={heading} tabIndex={-1}>
          <Name of={name} />
        </h2>
        <div class="row">
          {action}
          <a class="button quiet small" href={back}>
            {text.close}
          </a>
        </div>
      </div>
      {children}
    </section>
  )
}

export const Section = ({ title, children }: { title?: string; children: ComponentChildren }) => (
  <div class="stack tight browse-section">
    {title && <h3>{title}</h3>}
    {children}
  </div>
)

/** @param follow the parameters for the data path view. */
export const ItemLinks = ({ item, follow, children }: { item: Item; follow?: Query; children?: ComponentChildren }) => (
  <div class="row">
    <a class="button primary" href={apiUrl(`browse/${item.browser}/content`, item.query)} download>
      {text.download}
    </a>
    {children}
    {follow && !session.value?.s3User && (
      <a class="button" href={href('follow', follow)}>
        {text.follow}
      </a>
    )}
  </div>
)

export const Values = ({ values }: { values: readonly Value[] }) => (
  <dl class="facts">
    {values.map(({ name, shown, size, isText }) => (
      <div key={name}>
        <dt>
          <Name of={name} />
        </dt>
        <dd>
          <span class={isText ? 'name' : 'mono'}>{shown}</span> {!isText && <small>({formatBytes(size)})</small>}
        </dd>
      </div>
    ))}
  </dl>
)
