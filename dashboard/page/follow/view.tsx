// The data path view: a name, and the sections that trace it from the interface down to the disks.
import './follow.css'
import { useComputed } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import type { Lookup, ObjectPosition } from '../../contract/follow.ts'
import { get, Loaded, Notice, route, useFetched } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { Crush } from './crush.tsx'
import { InterfaceCards, NameForm } from './form.tsx'
import { Hash } from './hash.tsx'
import { Osds } from './osds.tsx'
import { isActive, usePlacement } from './placement.ts'
import { RedundancyEditor } from './redundancy.tsx'
import { LookupSteps, Objects } from './resolution.tsx'
import { PathSection } from './section.tsx'
import { Summary } from './summary.tsx'
import { text as copiesText } from './texts/redundancy.ts'
import { text } from './texts/resolution.ts'
import { Times } from './times.tsx'

/** The timeout after "Wait longer", for a cluster that is only slow. */
const LONG_TIMEOUT_MS = 30_000

export function Follow() {
  const { params } = route.value
  const [name, byte, namespace] = ['name', 'byte', 'namespace'].map((key) => params.get(key) || undefined)
  const [round, setRound] = useState(0)
  return (
    <>
      <NameForm name={name} byte={byte} namespace={namespace} onFollow={() => setRound(round + 1)} />
      {name ? <LookupResult key={`${round} ${params}`} name={name} byte={byte} namespace={namespace} /> : <InterfaceCards />}
    </>
  )
}

function LookupResult({ name, byte, namespace }: { name: string; byte?: string; namespace?: string }) {
  const [patienceMs, setPatience] = useState<number>()
  const lookup = useFetched((signal) => get<Lookup>('follow/way', { name, byte, namespace, patienceMs }, signal), [])
  const { stuck, way: dataPath } = lookup.value ?? {}
  const obstacles = useComputed(() => {
    const { pgs = [], daemons = [], silence } = latest.value ?? {}
    return [!silence, pgs.filter(({ state }) => !isActive(state)).length, ...daemons.map((one) => one.state + one.rankState)].join()
  }).value
  const [triedWith, setTriedWith] = useState(obstacles)
  useEffect(() => {
    if (!stuck || lookup.isLoading || triedWith === obstacles) return
    setTriedWith(obstacles)
    lookup.reload()
  })
  const waitLonger = (): void => {
    setPatience(LONG_TIMEOUT_MS)
    lookup.reload()
  }
  return (
    <>
      {stuck && (
        <Notice tone="warn">
          {stuck.at ? text.stuckAt(stuck.at.oid, stuck.at.pool) : text.stuck}{' '}
          {dataPath ? text.remembered : stuck.at && text.followsObstacle}{' '}
          <button type="button" class="small" aria-busy={lookup.isLoading} onClick={waitLonger}>
            {text.waitLonger}
          </button>
        </Notice>
      )}
      <Loaded from={lookup}>{(found) => <PathSections {...found} />}</Loaded>
    </>
  )
}

/** Returns the object that contains the byte; for a clone, the last in the parent chain. Without data, returns the last metadata object. */
function initialPosition({ way: dataPath, stuck }: Lookup): ObjectPosition | undefined {
  if (!dataPath) return stuck?.at
  const holders = dataPath.objects.filter(({ hasByte }) => hasByte)
  return (holders.find(({ isAbsent }) => !isAbsent) ?? holders[0] ?? dataPath.objects[0] ?? dataPath.steps.findLast(({ spot }) => spot))
    ?.spot
}

function PathSections(lookup: Lookup) {
  const { way: dataPath } = lookup
  const [chosen, choose] = useState<ObjectPosition>()
  const spot = chosen ?? initialPosition(lookup)
  const { fetched, changes } = usePlacement(spot)
  return (
    <div class="follow-way">
      {spot && <Summary dataPath={dataPath} spot={spot} placement={fetched.value} changes={changes} />}
      {dataPath && <LookupSteps dataPath={dataPath} chosen={spot} onChoose={choose} />}
      {dataPath && <Objects dataPath={dataPath} chosen={spot} onChoose={choose} />}
      {spot && (
        <Loaded key={JSON.stringify(spot)} from={fetched}>
          {(placement) => (
            <>
              <Hash spot={spot} placement={placement} changes={changes} />
              <Crush placement={placement} />
              <Osds placement={placement} changes={changes} />
              <Times spot={spot} placement={placement} />
              <PathSection id="copies" title={copiesText.title} why={copiesText.why(spot.pool)}>
                <RedundancyEditor pool={spot.pool} serving={placement.acting.filter((osd) => osd >= 0).length} />
              </PathSection>
            </>
          )}
        </Loaded>
      )}
    </div>
  )
}
