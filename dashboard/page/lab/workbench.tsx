// Workbench: an open run, with its stage and all panels. The URL is kept in sync with the displayed step.
import './panels/panels.css'
import { useEffect, useState } from 'preact/hooks'
import type { LabFrame } from '../../../src/lab-contract/types.ts'
import { Badge, Card, CopyButton, href, Notice, route } from '../kit/mod.ts'
import { runHref } from './address.ts'
import { Actions } from './panels/actions.tsx'
import { Events, Operations } from './panels/history.tsx'
import { Inspector } from './panels/inspector.tsx'
import { Lesson } from './panels/lesson.tsx'
import { NodePanel } from './panels/node.tsx'
import { Phases } from './panels/phases.tsx'
import { Sequence } from './panels/sequence.tsx'
import { Verdict } from './panels/verdict.tsx'
import type { RunProps } from './player.ts'
import { Stage } from './stage/stage.tsx'
import { say, text } from './texts.ts'
import { Transport } from './transport.tsx'

/** Browsers rate-limit history updates. */
const ADDRESS_DELAY_MS = 350

function useAddress(address: string): void {
  useEffect(() => {
    const [before, opened] = [location.hash, route.peek()]
    const follow = () => location.hash === before && route.peek() === opened && history.replaceState(null, '', address)
    const timer = setTimeout(follow, ADDRESS_DELAY_MS)
    return () => clearTimeout(timer)
  }, [address])
}

function titleOf({ lesson, run: { origin } }: LabFrame): string {
  if (lesson) return say(lesson.title)
  return origin.kind === 'sim' ? `${text.testRun}: ${origin.workload}` : text.ownCluster
}

export function Workbench({ trace, ...shown }: RunProps & { trace: string | undefined }) {
  const { player, frame } = shown
  const { lesson, run } = frame
  const [wantsControls, setWantsControls] = useState(false)
  const hasControls = lesson ? lesson.isTakenOver || wantsControls : run.origin.kind === 'cluster'
  const refusal = player.simulator.refusal.value
  const address = runHref(run, trace)
  useAddress(address)
  return (
    <>
      <div class="card-head">
        <div class="row">
          <a href={href('lab')}>{text.allLessons}</a>
          <span aria-hidden="true">/</span>
          <h2>{titleOf(frame)}</h2>
          <Badge>
            {text.seed} {run.origin.seed}
          </Badge>
        </div>
        <span>
          <a href={address}>{text.link}</a> <CopyButton text={new URL(address, location.href).href} />
        </span>
      </div>
      <div class="lab-bench">
        <div class="stack lab-side">
          {lesson && <Lesson {...shown} lesson={lesson} hasControls={hasControls} onTakeOver={() => setWantsControls(true)} />}
          {run.origin.kind === 'sim' && <Verdict {...shown} trace={trace} />}
          {hasControls && <Actions {...shown} takesFocus={wantsControls} />}
          <Events {...shown} />
        </div>
        <Card class="lab-main">
          <Stage {...shown} />
          <div class="stack tight lab-dock">
            <NodePanel {...shown} />
            {refusal && <Notice tone="error">{say(refusal)}</Notice>}
            <Transport {...shown} />
          </div>
        </Card>
        <Sequence {...shown} />
        <Inspector {...shown} />
        <Phases {...shown} />
        <Operations {...shown} />
      </div>
    </>
  )
}
