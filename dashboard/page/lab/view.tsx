// The laboratory view: the run specified in the URL, or otherwise the run picker.
import './lab.css'
import { useLayoutEffect, useState } from 'preact/hooks'
import { runOf } from '../../../src/lab-contract/link.ts'
import { LabRefusal, type LabRun } from '../../../src/lab-contract/types.ts'
import { Empty, href, Notice, route } from '../kit/mod.ts'
import { clock } from './appearance.ts'
import { Picker } from './picker.tsx'
import { Player } from './player.ts'
import { say, text } from './texts.ts'
import { Workbench } from './workbench.tsx'

function Run({ run, params }: { run: LabRun; params: URLSearchParams }) {
  const [player, setPlayer] = useState<Player>()
  const trace = params.get('trace') ?? undefined
  useLayoutEffect(() => {
    const opened = new Player()
    setPlayer(opened)
    void opened.open(run, trace !== undefined && run.step === undefined)
    document.querySelector('h1')?.focus()
    return () => opened.simulator.close()
  }, [params])
  if (!player) return null
  const { frame, refusal, progress } = player.simulator
  if (frame.value) return <Workbench player={player} frame={frame.value} trace={trace} />
  if (refusal.value) return <RefusalNotice why={say(refusal.value)} />
  return (
    <Empty>
      <p role="status">{text.starting}</p>
      <p class="mono">{clock(progress.value?.timeMs ?? 0)}</p>
      <a href={href('lab')}>{text.cancel}</a>
    </Empty>
  )
}

const RefusalNotice = ({ why }: { why: string }) => (
  <>
    <Notice tone="error">{why}</Notice>
    <Picker />
  </>
)

export function Laboratory() {
  const { params } = route.value
  try {
    const run = runOf(params.toString())
    return run ? <Run run={run} params={params} /> : <Picker />
  } catch (error) {
    if (error instanceof LabRefusal) return <RefusalNotice why={say(error.words)} />
    throw error
  }
}
