// The snapshots of a block image, and clones of them.
import { Badge, Card, Table } from '../../kit/mod.ts'
import { type ImageLocation, rbdWords } from '../command-args.ts'
import { FormButton } from '../form.tsx'
import { text } from '../texts.ts'
import { type ImageEntry, nameInput } from './image-entry.ts'

export function Snapshots({
  place,
  image,
  snapshots,
  show,
}: {
  place: ImageLocation
  image: string
  snapshots: readonly ImageEntry[]
  show(image: string): void
}) {
  const snap = (verb: string, name: string): string[] => rbdWords(`snap ${verb}`, place, [`${image}@${name}`])
  const stay = (): void => show(image)
  const actions = ({ snapshot = '', ...row }: ImageEntry) => {
    const turn = row.protected === 'true' ? 'unprotect' : 'protect'
    return (
      <div class="row">
        <FormButton
          title={text.clone}
          class="small"
          inputs={{ to: nameInput() }}
          commands={({ to }) => [
            ...(turn === 'protect' ? [snap(turn, snapshot)] : []),
            rbdWords('clone', place, [`${image}@${snapshot}`, to]),
          ]}
          onDone={({ to }) => show(to)}
        />
        <FormButton title={text[turn]} class="small" commands={() => [snap(turn, snapshot)]} onDone={stay} />
        <FormButton
          title={text.rollBack}
          class="small"
          warning={text.rollBackWarning(snapshot)}
          commands={() => [snap('rollback', snapshot)]}
          onDone={stay}
        />
        <FormButton
          title={text.remove}
          class="small"
          warning={text.removeSnapshot(snapshot)}
          commands={() => [snap('rm', snapshot)]}
          onDone={stay}
        />
      </div>
    )
  }
  const make = (
    <FormButton
      title={text.newSnapshot}
      submit={text.create}
      inputs={{ name: nameInput() }}
      commands={({ name }) => [snap('create', name)]}
      onDone={stay}
    />
  )
  return (
    <Card title={text.snapshots} actions={make}>
      <Table
        label={text.snapshots}
        rows={snapshots}
        rowKey={({ snapshot = '' }) => snapshot}
        empty={text.noSnapshots}
        columns={[
          {
            title: text.name,
            cell: (row) => (
              <>
                <span class="name">{row.snapshot}</span> {row.protected === 'true' && <Badge tone="info">{text.isProtected}</Badge>}
              </>
            ),
          },
          { title: text.actions, cell: actions },
        ]}
      />
    </Card>
  )
}
