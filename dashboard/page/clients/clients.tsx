// The clients view: sessions, locks and the blocklist.
import './clients.css'
import { useEffect, useState } from 'preact/hooks'
import type { Clients, Listing } from '../../contract/clients.ts'
import { Badge, Card, type Column, Equivalent, formatDate, Notice, Table } from '../kit/mod.ts'
import { listen } from '../live/listen.ts'
import { Connecting } from '../live/status.tsx'
import { text } from './texts.ts'

function Section<Row>(props: { name: keyof Clients; listing: Listing<Row>; command: string; columns: readonly Column<NoInfer<Row>>[] }) {
  const { title, about } = text.sections[props.name]
  const { rows, problems, isCut } = props.listing
  return (
    <Card title={title} actions={rows.length > 0 && <Equivalent to={[{ words: props.command.split(' ') }]} />}>
      <p class="muted">{about}</p>
      {problems.length > 0 && <Notice tone="warn">{[text.incomplete, ...problems].join('\n')}</Notice>}
      {rows.length + problems.length === 0 && <p>{text.none}</p>}
      {rows.length > 0 && <Table label={title} columns={props.columns} rows={rows} rowKey={(row) => rows.indexOf(row)} />}
      {isCut && <Notice>{text.cut}</Notice>}
    </Card>
  )
}

const name = (given: string) => <span class="name">{given}</span>

export function ClientsView() {
  const [clients, setClients] = useState<Clients>()
  useEffect(() => listen<Clients>('live/clients', { onMessage: setClients }), [])
  if (!clients) return <Connecting />
  const who: Column<{ entity: string; addr: string; isDashboard?: boolean }> = {
    title: text.who,
    cell: ({ entity, addr, isDashboard }) => (
      <>
        {name(entity)} <small>{addr}</small> {isDashboard && <Badge tone="accent">{text.dashboard}</Badge>}
      </>
    ),
  }
  return (
    <div class="columns clients">
      <div class="stack">
        <Section
          name="monitorSessions"
          listing={clients.monitorSessions}
          command="tell mon.* sessions"
          columns={[
            who,
            { title: text.server, cell: ({ monitor }) => monitor },
            { title: text.follows, cell: ({ subscriptions }) => <small>{subscriptions.join(', ')}</small>, isMinor: true },
          ]}
        />
        <Section
          name="gateways"
          listing={clients.gateways}
          command="service dump"
          columns={[
            who,
            { title: text.endpoint, cell: ({ endpoint }) => name(endpoint) },
            { title: text.since, cell: ({ sinceMs }) => formatDate(sinceMs), isMinor: true },
          ]}
        />
      </div>
      <div class="stack">
        <Section
          name="fileSessions"
          listing={clients.fileSessions}
          command="tell mds.0 session ls"
          columns={[
            { title: text.session, cell: ({ id }) => id },
            who,
            { title: text.server, cell: ({ mds }) => mds, isMinor: true },
            { title: text.state, cell: ({ state }) => state },
            { title: text.caps, cell: ({ caps }) => caps, isNumber: true, isMinor: true },
          ]}
        />
        <Section
          name="fileLocks"
          listing={clients.fileLocks}
          command="tell mds.0 dump locks"
          columns={[
            { title: text.file, cell: ({ path, ino }) => name(path ?? `0x${ino.toString(16)}`) },
            { title: text.session, cell: ({ client }) => client },
            {
              title: text.range,
              cell: ({ rule, start, length }) => (rule === 'flock' ? text.wholeFile : `${start}–${length > 0 ? start + length - 1 : '∞'}`),
              isMinor: true,
            },
            {
              title: text.state,
              cell: ({ type, state }) => (
                <Badge tone={state === 'held' ? 'accent' : 'warn'}>{text.roles[state === 'held' ? type : state]}</Badge>
              ),
            },
          ]}
        />
        <Section
          name="imageUsers"
          listing={clients.imageUsers}
          command="rbd status POOL/IMAGE"
          columns={[
            { title: text.image, cell: ({ image }) => name(image) },
            who,
            { title: text.state, cell: ({ role }) => <Badge tone={role === 'watcher' ? 'neutral' : 'accent'}>{text.roles[role]}</Badge> },
          ]}
        />
        <Section
          name="blocklist"
          listing={clients.blocklist}
          command="osd blocklist ls"
          columns={[
            { title: text.who, cell: ({ addr }) => name(addr) },
            { title: text.until, cell: ({ untilMs }) => formatDate(untilMs) },
          ]}
        />
      </div>
    </div>
  )
}
