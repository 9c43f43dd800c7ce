// Stage: the nodes in rows, the messages between them, and the partitions that the user draws.
// A mouse can always draw. Touch scrolls until "Partition" is pressed; then it draws, and nodes can also be selected individually.
import './stage.css'
import { useSignal } from '@preact/signals'
import { useRef, useState } from 'preact/hooks'
import type { LabFrame } from '../../../../src/lab-contract/types.ts'
import { Badge, notify } from '../../kit/mod.ts'
import { fateSigns, type Role, roles, shortName } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'
import { Flights } from './flights.tsx'
import { borderOf, cutOff, type Point, pathOf, wallBetween } from './geometry.ts'
import { StageNode } from './node.tsx'
import { type Places, usePlaces } from './places.ts'

const STROKE_POINTS_MAX = 2000

/** Tracks a pointer over the stage, and calls `onDrawn` with the resulting border. */
function useStroke(mayDraw: (event: PointerEvent) => boolean, onDrawn: (border: Point[]) => void) {
  const stroke = useSignal<readonly Point[]>([])
  function extend(event: PointerEvent): void {
    const floor = event.currentTarget as HTMLElement
    const { left, top } = floor.getBoundingClientRect()
    stroke.value = [...stroke.value.slice(-STROKE_POINTS_MAX), { x: event.clientX - left, y: event.clientY - top }]
    // Capture only now, because a short stroke is a click on a node.
    if (borderOf(stroke.value).length > 0) floor.setPointerCapture(event.pointerId)
  }
  const drop = (): void => {
    stroke.value = []
  }
  const handlers = {
    onPointerDown: (event: PointerEvent) => event.isPrimary && event.button === 0 && mayDraw(event) && extend(event),
    onPointerMove: (event: PointerEvent) => event.isPrimary && stroke.value.length > 0 && extend(event),
    onPointerLeave: drop,
    onPointerUp(): void {
      const border = borderOf(stroke.value)
      drop()
      if (border.length > 0) onDrawn(border)
    },
  }
  return { border: borderOf(stroke.value), handlers }
}

function wallsOf({ cuts }: LabFrame, places: Places): string {
  const pairs = new Map(cuts.map((pair) => [pair.toSorted().join(), pair.map((name) => places.get(name))]))
  return [...pairs.values()].map(([a, b]) => (a && b ? pathOf(wallBetween(a, b, places.values())) : '')).join('')
}

function networkOf({ partition, cuts, mayAct }: LabFrame): string {
  if (partition.length > 0) return text.partitioned(partition.map((group) => group.map(shortName).join(', ')).join(' | '))
  if (cuts.length > 0) return text.linksCut(cuts.length)
  return mayAct ? text.stageHint : text.lookHint
}

const Legend = () => (
  <div class="row lab-legend">
    {Object.entries(roles).map(([role, { sign, tone }]) => (
      <small key={role}>
        <Badge tone={tone}>{sign}</Badge> {text.roles[role as Role]}
      </small>
    ))}
    <small>
      <Badge tone="error">{fateSigns.held}</Badge> {text.heldMessages}
    </small>
  </div>
)

export function Stage({ player, frame }: RunProps) {
  const floor = useRef<HTMLDivElement>(null)
  const names = frame.nodes.map(({ name }) => name)
  const places = usePlaces(floor, names)
  const [picked, setPicked] = useState<readonly string[]>()

  function separate(side: readonly string[]): void {
    const others = names.filter((name) => !side.includes(name))
    if (side.length === 0 || others.length === 0) notify(text.emptySide, 'info')
    else {
      setPicked(undefined)
      void player.act({ kind: 'partition', groups: [side, others] })
    }
  }
  function press(name: string): void {
    if (picked) setPicked(picked.includes(name) ? picked.filter((other) => other !== name) : [...picked, name])
    else player.chosen.value = player.chosen.value === name ? undefined : name
  }
  const { border, handlers } = useStroke(
    ({ pointerType }) => frame.mayAct && (pointerType === 'mouse' || picked !== undefined),
    (drawn) => separate(cutOff(drawn, places)),
  )
  const marked = border.length > 0 ? cutOff(border, places) : picked

  return (
    <>
      <div class="lab-tools">
        <p role="status" class="muted">
          {picked ? text.drawHint : networkOf(frame)}
        </p>
        {frame.run.origin.kind !== 'sim' && (
          <div class="row">
            <button
              type="button"
              class={picked ? 'small primary' : 'small'}
              disabled={!frame.mayAct}
              onClick={() => (picked ? separate(picked) : setPicked([]))}
            >
              {picked ? text.cutOff : text.partition}
            </button>
            <button
              type="button"
              class="small"
              disabled={!picked && frame.cuts.length === 0}
              onClick={() => (picked ? setPicked(undefined) : player.act({ kind: 'heal' }))}
            >
              {picked ? text.cancel : text.heal}
            </button>
          </div>
        )}
      </div>
      <div ref={floor} class="lab-stage" data-may-draw={frame.mayAct} data-drawing={marked !== undefined} {...handlers}>
        <Flights player={player} frame={frame} places={places} />
        <svg class="lab-lines" aria-hidden="true">
          <path class="lab-wall" d={border.length > 0 ? pathOf(border) : wallsOf(frame, places)} />
        </svg>
        {[...Map.groupBy(frame.nodes, ({ kind }) => kind)].map(([kind, nodes]) => (
          <fieldset key={kind} aria-label={text.kinds[kind]} data-kind={kind}>
            {/* Lessons isolate Bob together with the first daemons, so he is placed below them. */}
            {(kind === 'client' && frame.lesson ? nodes.toReversed() : nodes).map((node) => (
              <StageNode
                key={node.name}
                node={node}
                frame={frame}
                isPressed={marked?.includes(node.name) ?? player.chosen.value === node.name}
                onPress={() => press(node.name)}
              />
            ))}
          </fieldset>
        ))}
      </div>
      <Legend />
    </>
  )
}
