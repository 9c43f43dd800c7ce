// Requests and frames exchanged by the laboratory view and the simulator in its worker. All types survive structuredClone.
//
// A run is a sequence of numbered steps. A step is a visible change: a message is sent or delivered, a PG changes phase, the user acts, or
// 100 ms pass. The origin and the actions determine every step, so a link stores only these (link.ts). A request moves along the
// sequence, and its response is the frame of the step where it stops.

/** A text in both of the dashboard's languages. It is plain text, never markup. */
export interface LocalizedText {
  readonly en: string
  readonly zh: string
}

// --- runs ---

/** A cluster with one replicated pool. Each OSD is on its own host; `size` is at most `osds`. */
export interface LabShape {
  readonly mons: number
  readonly osds: number
  readonly pgs: number
  readonly size: number
}
export const defaultShape: LabShape = { mons: 3, osds: 4, pgs: 4, size: 3 }
/** Upper limits, which also apply after adding OSDs or splitting PGs. The minimum is 1. `text` limits object names and values. */
export const labLimits = { mons: 5, osds: 10, pgs: 32, size: 5, actions: 500, text: 64 } as const
/** The clients of an interactive run. A third client, `client.admin`, sends the commands. */
export const labClients = ['client.alice', 'client.bob'] as const

export const lessonIds = [
  'write',
  'lost-osd',
  'stale-primary',
  'election',
  'backfill',
  'split',
  'quorum',
  's3-key',
  'file',
  'image-block',
] as const
export type LessonId = (typeof lessonIds)[number]

export type LabOrigin =
  | ({ readonly kind: 'cluster'; readonly seed: number } & LabShape)
  | { readonly kind: 'lesson'; readonly seed: number; readonly lesson: LessonId }
  /** A run of `npm run sim`, with the fields of its Job. It has its own clients and faults, and accepts no actions. */
  | {
      readonly kind: 'sim'
      readonly seed: number
      readonly workload: string
      readonly snapshots?: boolean
      readonly plain?: boolean
      readonly pgNum?: boolean
    }

/**
 * A user action. Daemons and clients are identified by name: `mon.a`, `osd.2`, `client.alice`. In the lessons on S3, files and images,
 * `object` is a key, a path or an offset.
 */
export type LabAction =
  | { readonly kind: 'write'; readonly client: string; readonly object: string; readonly value: string }
  | { readonly kind: 'read'; readonly client: string; readonly object: string }
  /** `out` and `in` apply to OSDs. Like `split`, they are monitor commands, which wait for a quorum and are listed as operations. */
  | { readonly kind: 'kill' | 'start' | 'pause' | 'resume' | 'out' | 'in'; readonly daemon: string }
  /** Only nodes in the same group can communicate. A node in no group reaches all nodes. Replaces the previous partition. */
  | { readonly kind: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** `heal` removes the partition, but does not start daemons. `split` doubles the pool's PGs. */
  | { readonly kind: 'heal' | 'add-osd' | 'split' }

/** An action that was taken at `step`. The step after it shows the action. */
export interface TakenAction {
  readonly step: number
  readonly action: LabAction
}
export interface LabRun {
  readonly origin: LabOrigin
  /** The actions in order. In a lesson, only the user's actions after taking control. */
  readonly actions: readonly TakenAction[]
  /** The initial step. Default: the first healthy step of a cluster, a lesson's first chapter, or daemon startup in `npm run sim`. */
  readonly step?: number
}

// --- requests ---

/**
 * The distance of a move.
 * - `message`: to the next step at which a visible message is sent, delivered or lost, or an event occurs.
 * - `change`: to the next event.
 * - `{ ms }`: by this much virtual time, and at least one step.
 * The first two stop after QUIET_MS without activity.
 */
export type Stride = 'message' | 'change' | { readonly ms: number }
export const QUIET_MS = 30_000

export type LabRequest =
  | { readonly kind: 'open'; readonly run: LabRun }
  /** The move does not pass the step `limit`. To play a chapter, repeat `forward` with the chapter's step as the limit. */
  | { readonly kind: 'forward' | 'back'; readonly by: Stride; readonly limit?: number }
  | { readonly kind: 'seek'; readonly step: number }
  /** Moves a run of `npm run sim` to its verdict, and any other run to `lastStep`. */
  | { readonly kind: 'finish' }
  /** Acts at the current step and discards all later steps, including the rest of a lesson. Reopen the lesson to return to it. */
  | { readonly kind: 'act'; readonly action: LabAction }
  /** Whether routine messages (heartbeats, leases, statistics, handshakes) appear in frames and stop a move. Default: false. */
  | { readonly kind: 'show'; readonly routine: boolean }
  /** Selects the message that later frames carry as `inspected`. Without `message`, clears the selection. */
  | { readonly kind: 'inspect'; readonly message?: number }

export interface LabProgress {
  readonly step: number
  readonly timeMs: number
}

/** The simulator's interface, implemented by `LabMachine` in dashboard/lab/lab-machine.ts. */
export interface Laboratory {
  /** Serves requests in order. An invalid request changes nothing and rejects with a LabRefusal. */
  handle(request: LabRequest): Promise<LabFrame>
  /** Stops the move in progress. Its response is the frame of the step that it has reached. */
  interrupt(): void
  /** Releases the run. */
  close(): Promise<void>
}
/** The error for an invalid request or link. Cloning an error drops `words`, so send that field separately. */
export class LabRefusal extends Error {
  readonly words: LocalizedText
  constructor(en: string, zh: string) {
    super(en)
    this.words = { en, zh }
  }
}

// --- frames ---

export interface LabFrame {
  /** Includes the current step, so `queryOf(run)` links to this frame. */
  readonly run: LabRun
  readonly step: number
  /** Virtual time, like all times in a frame. */
  readonly timeMs: number
  /** The first step that accepts actions. Earlier steps show the cluster booting. */
  readonly readyStep: number
  /** The furthest step so far. */
  readonly lastStep: number
  readonly mayAct: boolean
  readonly showsRoutine: boolean
  /** Monitors, OSDs, metadata servers, then the running clients. */
  readonly nodes: readonly LabNode[]
  /** The winner of the latest monitor election. */
  readonly leader: string | undefined
  /** The newest OSDMap epoch that any node has had. Pools, `up`, `in` and acting sets come from that map. */
  readonly epoch: number
  readonly pools: readonly LabPool[]
  readonly pgs: readonly LabPg[]
  /** The directed links that are blocked. */
  readonly cuts: readonly (readonly [from: string, to: string])[]
  /** The groups of the current `partition` action. Faults of `npm run sim` appear only in `cuts`. */
  readonly partition: readonly (readonly string[])[]
  /**
   * The 100 messages most recently sent, delivered or lost, and up to 100 more in flight. Messages, events and operations are oldest first.
   */
  readonly messages: readonly LabMessage[]
  /** The last 100. */
  readonly events: readonly LabEvent[]
  /** The last 50. */
  readonly operations: readonly LabOperation[]
  readonly inspected: LabMessageDetail | undefined
  readonly lesson: LabLesson | undefined
  /** Set once a run of `npm run sim` has reached its end, which is `lastStep`. */
  readonly verdict: LabVerdict | undefined
}

export interface LabNode {
  readonly name: string
  readonly kind: 'mon' | 'osd' | 'mds' | 'client'
  readonly process: 'running' | 'paused' | 'dead'
  /**
   * The daemon's own state: `leader`, `peon`, `electing`, `probing`; `booting`, `active`; `up:active`. Empty for dead daemons and clients.
   */
  readonly state: string
  /** The epoch of the node's OSDMap. */
  readonly epoch?: number
  /** `committed`: the last Paxos version. `hasLease`: the monitor may serve reads. */
  readonly mon?: { readonly quorum: readonly string[]; readonly election: number; readonly committed: number; readonly hasLease: boolean }
  readonly osd?: { readonly up: boolean; readonly in: boolean }
}

export interface LabPool {
  readonly id: number
  readonly name: string
  readonly pgs: number
  readonly size: number
  readonly minSize: number
}
export interface LabPg {
  /** The PG ID, such as `1.a`. */
  readonly id: string
  readonly up: readonly string[]
  readonly acting: readonly string[]
  readonly primary: string | undefined
  /** The state according to the primary, such as `active+clean`. It is `stale` if no primary is running. */
  readonly state: string
  /** The PG's replicas on all running OSDs, including OSDs outside the acting set. */
  readonly copies: readonly LabCopy[]
}
/** A primary moves from `reset` to `active` in this order, or stops in one of the next three. Other OSDs move from `stray` to `replica`. */
type LabPhase =
  | 'reset'
  | 'getinfo'
  | 'getlog'
  | 'getmissing'
  | 'waitupthru'
  | 'activating'
  | 'active'
  | 'waitacting'
  | 'incomplete'
  | 'down'
  | 'stray'
  | 'replica'
/** A PG as one OSD sees it. */
export interface LabCopy {
  readonly pg: string
  readonly osd: string
  /** Set in an erasure-coded pool. */
  readonly shard: number | undefined
  readonly phase: LabPhase
  /** According to this OSD. Two OSDs can claim the role at the same time. */
  readonly isPrimary: boolean
  /** The PG state on a primary, otherwise empty. */
  readonly state: string
  /** The last entry of its log, as `epoch'number`. */
  readonly version: string
  readonly objects: number
  /** The number of objects that are in the log but missing from the store. */
  readonly missing: number
  readonly isBackfilling: boolean
  /** The expiry of a primary's read lease, possibly in the past. Undefined if it has no lease, or is alone and needs none. */
  readonly leaseUntilMs: number | undefined
  /** A new primary blocks I/O until this time, because the previous primary's lease may still be valid. */
  readonly waitsUntilMs: number | undefined
}

export type LabTopic = 'client' | 'replication' | 'peering' | 'recovery' | 'paxos' | 'map' | 'heartbeat' | 'other'
export interface LabMessage {
  readonly id: number
  readonly from: string
  readonly to: string
  /** The message type, such as `RepOp`. */
  readonly type: string
  readonly topic: LabTopic
  readonly isRoutine: boolean
  /** The main fields in the protocol's notation: `1.3 greeting 9'1`. */
  readonly summary: string
  readonly bytes: number
  /** The status at the frame's step. `held`: blocked by a cut link or a paused receiver. `lost`: the connection closed first. */
  readonly fate: 'flying' | 'held' | 'delivered' | 'lost'
  readonly sentStep: number
  readonly sentMs: number
  /** Set once the message is delivered or lost. */
  readonly endStep: number | undefined
  readonly endMs: number | undefined
}
export type LabValue = string | number | boolean | readonly LabValue[] | { readonly [field: string]: LabValue }
export interface LabMessageDetail extends LabMessage {
  /** The purpose of this message type. */
  readonly about: LocalizedText
  /** The decoded fields, without empty ones. Long lists and byte strings are truncated. */
  readonly fields: { readonly [field: string]: LabValue }
}

export interface LabEvent {
  readonly step: number
  readonly timeMs: number
  /** `fault` is a fault that `npm run sim` injects, and `violation` is a failure of one of its checks. */
  readonly kind: 'action' | 'process' | 'network' | 'election' | 'map' | 'phase' | 'operation' | 'fault' | 'violation'
  readonly text: LocalizedText
  readonly node?: string
  readonly pg?: string
}

export interface LabOperation {
  readonly id: number
  readonly client: string
  readonly kind: 'write' | 'read' | 'command'
  /** The object name, or the text of a command. */
  readonly object: string
  readonly pg: string | undefined
  /** The value written or read. In a run of `npm run sim`, the operation's steps. */
  readonly value: string | undefined
  readonly outcome: 'waiting' | 'done' | 'failed'
  /** An error code, such as `ENOENT`. */
  readonly error: string | undefined
  readonly startMs: number
  readonly endMs: number | undefined
}

export interface LabVerdict {
  readonly ok: boolean
  /** The command that reproduces the run. `line` and `report` are its summary line and failure report. */
  readonly command: string
  readonly line: string
  readonly report: string
  readonly traceHash: string
  /** The step of the first violation. */
  readonly failedStep: number | undefined
}

// --- lessons ---

/** A lesson in a menu. `lessonCatalogue` of dashboard/lab/lessons/catalogue.ts lists them, and imports no simulator. */
export interface LessonCard {
  readonly id: LessonId
  readonly title: LocalizedText
  readonly question: LocalizedText
}
/** A lesson runs to its end when it opens, so each chapter is a step: `seek` jumps to it and `forward` plays up to it. */
export interface LabLesson extends LessonCard {
  /** After the user takes control, only the chapters before that step. */
  readonly chapters: readonly LabChapter[]
  /** The index of the first chapter at or after the current step, or of the last chapter if there is none. */
  readonly chapter: number
  readonly isTakenOver: boolean
  /** An exercise for after the lesson. */
  readonly challenge: LocalizedText
}
export interface LabChapter {
  readonly step: number
  readonly title: LocalizedText
  /** Explains what happened up to `step`, and why. */
  readonly text: LocalizedText
  /** The node names and PG IDs to highlight. */
  readonly focus: readonly string[]
}
