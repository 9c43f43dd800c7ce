// Lesson: the current chapter, chapter navigation, and the button to take control.
import type { LabLesson } from '../../../../src/lab-contract/types.ts'
import { lessonCatalogue } from '../../../lab/lessons/catalogue.ts'
import { Card, go, Notice } from '../../kit/mod.ts'
import { runHref } from '../address.ts'
import { nextChapter, type RunProps } from '../player.ts'
import { say, text } from '../texts.ts'

export function Lesson({
  player,
  frame,
  lesson,
  hasControls,
  onTakeOver,
}: RunProps & { lesson: LabLesson; hasControls: boolean; onTakeOver(): void }) {
  const chapter = lesson.chapters[lesson.chapter]
  if (lesson.isTakenOver || !chapter) {
    return (
      <Card title={text.takenOver} class="lab-guide">
        <p>{say(lesson.challenge)}</p>
        <a href={runHref({ origin: frame.run.origin, actions: [], step: frame.run.actions[0]?.step })}>{text.backToLesson}</a>
      </Card>
    )
  }
  const next = nextChapter(frame)
  const following = lessonCatalogue[lessonCatalogue.findIndex(({ id }) => id === lesson.id) + 1]
  const onward =
    next === undefined
      ? { label: following ? text.nextLesson : text.allLessons, press: () => go('lab', { lesson: following?.id }) }
      : player.isPlaying.value
        ? { label: text.skip, press: () => player.seek(next) }
        : { label: text.continue, press: () => player.play() }
  function takeOver(): void {
    player.pause()
    onTakeOver()
  }
  return (
    <Card class="lab-guide">
      <nav class="lab-chapters" aria-label={text.chapters}>
        {lesson.chapters.map(({ step, title }, i) => (
          <button
            key={i}
            type="button"
            title={say(title)}
            aria-label={`${i + 1}. ${say(title)}`}
            aria-current={i === lesson.chapter ? 'step' : undefined}
            data-done={step <= frame.step}
            onClick={() => player.seek(step)}
          >
            {i + 1}
          </button>
        ))}
      </nav>
      <div class="stack tight lab-story" aria-live="polite">
        <h3>{say(chapter.title)}</h3>
        <p>{say(chapter.text)}</p>
        {next === undefined && (
          <Notice tone="ok">
            <b>{text.lessonOver}</b> {say(lesson.challenge)}
          </Notice>
        )}
      </div>
      <div class="lab-pair">
        <button type="button" class="primary" onClick={onward.press}>
          {onward.label}
        </button>
        <button type="button" disabled={hasControls} onClick={takeOver}>
          {text.takeOver}
        </button>
      </div>
    </Card>
  )
}
