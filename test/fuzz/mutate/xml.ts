// Mutations of an XML document that keep it well-formed as a rule: odd values, and elements that are missing, repeated, moved or nested.
import type { Draw } from '../engine/draw.ts'
import { mutateText, mutateValue, repetitions, type TextOptions, WORDS } from './text.ts'

interface Element {
  readonly name: string
  readonly start: number
  readonly contentStart: number
  readonly contentEnd: number
  readonly end: number
}

const escapeXml = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')

function elementsOf(xml: string): Element[] {
  const open: RegExpExecArray[] = []
  const elements: Element[] = []
  for (const tag of xml.matchAll(/<(\/?)(\w+)(?: [^<>]*)?>/g)) {
    const opening = tag[1] ? open.pop() : void open.push(tag)
    if (!opening) continue
    const contentStart = opening.index + opening[0].length
    elements.push({ name: tag[2]!, start: opening.index, contentStart, contentEnd: tag.index, end: tag.index + tag[0].length })
  }
  return elements
}

const ENTITIES = '<!DOCTYPE a [<!ENTITY a "aaaaaaaa"><!ENTITY b "&a;&a;&a;&a;&a;&a;"><!ENTITY c "&b;&b;&b;&b;&c;">]>'

function mutateOnce(draw: Draw, xml: string, options: TextOptions): string {
  const elements = elementsOf(xml)
  if (elements.length === 0) return mutateText(draw, xml, options)
  const contentOf = ({ contentStart, contentEnd }: Element): string => xml.slice(contentStart, contentEnd)
  const withContent = ({ contentStart, contentEnd }: Element, text: string): string =>
    xml.slice(0, contentStart) + text + xml.slice(contentEnd)
  if (draw.chance(0.5)) {
    const leaf = draw.pick(elements.filter((element, n) => n === 0 || elements[n - 1]!.end <= element.start))
    const value = mutateValue(draw, contentOf(leaf), { ...options, max: Math.min(options.max ?? 16_000, 100_000) })
    return withContent(leaf, draw.chance(0.85) ? escapeXml(value) : value)
  }
  const [element, other] = [draw.pick(elements), draw.pick(elements)]
  const { name, start, end } = element
  const [whole, content] = [xml.slice(start, end), contentOf(element)]
  const replaced = (text: string): string => xml.slice(0, start) + text + xml.slice(end)
  const times = (unit: string): number => repetitions(draw, unit.length, Math.max(0, (options.max ?? 16_000) - xml.length))
  const oddName = draw.pick([
    other.name,
    other.name,
    `x:${name}`,
    name.toLowerCase(),
    ...WORDS.filter((word) => /^\w+$/.test(word)).slice(0, 4),
  ])
  const depth = times(`<${name}></${name}>`)
  const filler = draw.pick(['<a/>', '<!--a-->', '<?a b?>', '<![CDATA[a]]>', '&amp;', '&#65;', ' ', 'a'])
  return draw.oneOf(
    () => replaced(''),
    () => replaced(draw.pick([`<${name}/>`, content])),
    () => replaced(whole + whole),
    () => replaced(whole.repeat(times(whole))),
    () => replaced(`<${oddName}>${content}</${oddName}>`),
    () => replaced(`<${name}${' a="b"'.repeat(draw.pick([1, times(' a="b"')]))} ${oddName}="1">${content}</${name}>`),
    () => replaced(`<${name}>`.repeat(depth) + content + `</${name}>`.repeat(depth)),
    () => withContent(element, xml.slice(other.start, other.end) + draw.pick(['', content])),
    () => withContent(element, filler.repeat(draw.pick([1, times(filler)])) + content),
    () => (draw.chance(0.2) ? ENTITIES + withContent(element, '&c;') : mutateText(draw, xml, options)),
  )
}

export const mutateXml = (draw: Draw, xml: string, options: TextOptions = {}): string =>
  draw.repeatedly(xml, (current) => mutateOnce(draw, current, options))

/** Writes `{ A: { B: [1, 2] } }` as `<A><B>1</B><B>2</B></A>`. A name may be followed by attributes. */
export function xmlOf(node: unknown): string {
  if (typeof node !== 'object' || node === null) return escapeXml(String(node))
  return Object.entries(node)
    .flatMap(([tag, children]) => [children].flat().map((child) => `<${tag}>${xmlOf(child)}</${tag.split(' ')[0]}>`))
    .join('')
}
