// The details and actions of one block image.
import { ask, Card, CommandLine, Facts, formatBytes, href, Loaded, useFetched } from '../../kit/mod.ts'
import { type ImageLocation, imageSpec, rbdWords } from '../command-args.ts'
import { FormButton } from '../form.tsx'
import { text } from '../texts.ts'
import { type ImageEntry, nameInput, parentOf, sizeInput } from './image-entry.ts'

/** The output of `rbd info`. */
interface Info {
  readonly objects: number
  readonly object_size: number
  readonly features: readonly string[]
}

/** @param show reloads the list of images and selects the given image. */
export function Image({ place, listed, show }: { place: ImageLocation; listed: ImageEntry; show(image?: string): void }) {
  const { image } = listed
  const rbd = (verb: string, ...flags: string[]): string[] => rbdWords(verb, place, [image], flags)
  const info = useFetched((signal) => ask<Info>(rbd('info'), signal), [], listed)
  const stay = (): void => show(image)
  return (
    <Card
      title={<span class="name">{image}</span>}
      actions={<a href={href('follow', { name: `rbd:${imageSpec(place, image)}+0` })}>{text.follow}</a>}
    >
      <Loaded from={info}>
        {({ objects, object_size, features }) => (
          <Facts
            items={[
              [text.size, formatBytes(listed.size)],
              [text.objects, text.objectsOf(objects, formatBytes(object_size))],
              [text.parent, parentOf(listed)],
              [text.features, features.join(', ')],
            ]}
          />
        )}
      </Loaded>
      <p class="muted">
        {text.serve} <CommandLine words={rbd('serve')} />
      </p>
      <div class="row">
        <FormButton
          title={text.grow}
          inputs={{ size: sizeInput() }}
          commands={({ size }) => [rbd('resize', `--size=${size}`)]}
          onDone={stay}
        />
        <FormButton
          title={text.rename}
          inputs={{ to: nameInput(image) }}
          commands={({ to }) => [rbdWords('rename', place, [image, to])]}
          onDone={({ to }) => show(to)}
        />
        {listed.parent && <FormButton title={text.flatten} commands={() => [rbd('flatten')]} onDone={stay} />}
        <FormButton
          title={text.shrink}
          warning={text.shrinkWarning}
          inputs={{ size: sizeInput() }}
          commands={({ size }) => [rbd('resize', `--size=${size}`, '--allow-shrink')]}
          onDone={stay}
        />
        <FormButton title={text.remove} warning={text.removeImage(image)} commands={() => [rbd('rm')]} onDone={() => show()} />
      </div>
    </Card>
  )
}
