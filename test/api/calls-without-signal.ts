// The public calls that return a promise, an async iterable or a stream, but take no signal. test/cluster/limited-calls.scaled.test.ts
// fails if another call lacks a signal, or if an entry here is no longer needed.

const methods = (type: string, names: string): string[] => names.split(' ').map((name) => `${type}#${name}`)
const everyMethod = (types: string): string[] => types.split(' ').map((type) => `${type}#*`)

/** The key is the reason. `TYPE#*` stands for every method of a type, and `*#METHOD` for a method of every type. */
export const WITHOUT_SIGNAL: Readonly<Record<string, readonly string[]>> = {
  'the language calls it without arguments': ['*#[Symbol.asyncDispose]', '*#[Symbol.asyncIterator]'],
  'it always fails at once': ['FileSystem#lchmod'],
  'it waits only for earlier reads, which take a signal': ['Dir#close'],
  'the stream has its own way to cancel': ['FileHandle#readableWebStream'],
  'it ends within a fixed time, even if the cluster does not answer': [
    'Rados#close',
    'FileSystem#unmount',
    'VfsMount#unmount',
    'Rgw#stop',
    'Rgw#abandon',
    'assertRunning',
    'Background#stop',
  ],
  'it waits only for the promise or the stream that it is given': ['absent', 'KeepAlive#during', 'RBD.mergeDiffs'],
  'it starts or stops a daemon on this machine, and does not wait for the cluster': [
    ...['startMonitor', 'startOsd', 'startMds', 'startNbd', 'OsdDaemon#load', 'Monitor#abandon'],
    ...['Monitor', 'Osd', 'OsdDaemon', 'Mds', 'MdsDaemon', 'MonClient', 'NbdServer'].map((type) => `${type}#stop`),
    ...methods('Messenger', 'listen close'),
  ],
  'it waits only for this machine, as most calls of node:fs do': [
    ...['mkfsMonitor', 'checkMonitorStore', 'isMonitorFolder', 'mkfsOsd', 'initializeStore'],
    ...['mkfsBlockStore', 'openBlockStore', 'fsckBlockStore'],
    ...['syncFile', 'syncFolder', 'unlinkFile', 'takeLock', 'HeldLock#release', 'runCommand', 'signalTaken'],
    ...everyMethod('ObjectStore BlockStore MemoryStore Disk DiskFile KvProvider Kv Digests RunningDigests'),
  ],
  'it runs on virtual time': ['atEveryWritePoint', ...methods('SimWorld', 'run sleep')],
  'it is a part of a daemon, which calls it and ends it when it stops': [
    ...everyMethod('Network Listener Tracing ClassObject Pools'),
    ...['Monitor#command', 'OsdDaemon#command', 'MonClient#credentialFor'],
  ],
  'it does not wait, except to load code or to open a port': ['Simulation#stop', 'serveControl', 'checkS3Faults', 'readToken'],
  "it is the main function of a daemon's process, which ends at SIGTERM": ['daemonMain'],
  'the AWS SDK calls it with its own arguments': methods(
    'SimulatedS3Settings',
    'requestHandler.handle retryStrategy.acquireInitialRetryToken retryStrategy.refreshRetryTokenForRetry',
  ),
  'a test runner calls it with its own arguments': ['globalSetup', 'globalTeardown', 'default'],
}
