// Verdict: the result of a run of `npm run sim`, and whether its trace hash matches the link's.
import { Badge, Card, CopyButton, Facts, Field, Notice } from '../../kit/mod.ts'
import { clock } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'
import { Scroll } from './scroll.tsx'

/** Jumps to a time. Reports and logs give times in milliseconds, and a final check can detect a much earlier failure. */
function GoToTime({ player, frame }: RunProps) {
  function go(event: Event & { currentTarget: HTMLFormElement }): void {
    event.preventDefault()
    const ms = Number(new FormData(event.currentTarget).get('ms')) - frame.timeMs
    void player.move({ kind: ms < 0 ? 'back' : 'forward', by: { ms: Math.abs(ms) } })
  }
  return (
    <form class="row bottom" onSubmit={go}>
      <Field label={text.moment}>
        <input name="ms" type="number" required min={0} step="any" />
      </Field>
      <button type="submit">{text.goThere}</button>
    </form>
  )
}

export function Verdict({ player, frame, trace }: RunProps & { trace: string | undefined }) {
  const { verdict } = frame
  if (!verdict) {
    const progress = player.simulator.progress.value
    return (
      <Card title={text.verdict} class="lab-guide">
        <p class="muted">{text.noVerdictYet}</p>
        <button type="button" class="primary" onClick={() => (progress ? player.pause() : player.finish())}>
          {progress ? text.stopAt(clock(progress.timeMs)) : text.runToEnd}
        </button>
        <GoToTime player={player} frame={frame} />
      </Card>
    )
  }
  const { ok, command, report, traceHash, failedStep } = verdict
  return (
    <Card title={text.verdict} class="lab-guide" actions={<Badge tone={ok ? 'ok' : 'error'}>{ok ? text.passed : text.failed}</Badge>}>
      <span class="command">
        <code>{command}</code>
        <CopyButton text={command} />
      </span>
      <Facts items={[[text.trace, traceHash]]} />
      {trace && <Notice tone={trace === traceHash ? 'info' : 'warn'}>{trace === traceHash ? text.samePath : text.otherPath(trace)}</Notice>}
      {!ok && (
        <Scroll>
          <pre>{report}</pre>
        </Scroll>
      )}
      {failedStep !== undefined && (
        <button type="button" onClick={() => player.seek(failedStep)}>
          {text.toViolation}
        </button>
      )}
      <GoToTime player={player} frame={frame} />
    </Card>
  )
}
