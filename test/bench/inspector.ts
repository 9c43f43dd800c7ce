// Attaches V8's inspector to a process that was started without it.
import { sleep } from './cpu.ts'

const PORT = 9229
const OPEN_MS_MAX = 5000

export interface Inspector {
  call<T>(method: string, params?: object): Promise<T>
  close(): void
}

/** Has the process open its inspector (SIGUSR1), and connects. One process at a time: the port is always the same. */
export async function inspectorOf(pid: number): Promise<Inspector> {
  process.kill(pid, 'SIGUSR1')
  const socket = new WebSocket(await addressOf())
  await new Promise<void>((resolve, reject) => {
    socket.onopen = () => resolve()
    socket.onerror = () => reject(new Error('the inspector refuses the connection'))
  })
  const calls = new Map<number, { resolve: (result: never) => void; reject: (error: Error) => void }>()
  socket.onmessage = ({ data }) => {
    const { id, result, error } = JSON.parse(String(data)) as { id?: number; result: never; error?: { message: string } }
    const call = id === undefined ? undefined : calls.get(id)
    if (id === undefined || call === undefined) return
    calls.delete(id)
    if (error) call.reject(new Error(error.message))
    else call.resolve(result)
  }
  socket.onclose = () => {
    for (const { reject } of calls.values()) reject(new Error('the inspector is gone'))
  }
  let last = 0
  return {
    call: (method, params = {}) =>
      new Promise((resolve, reject) => {
        calls.set(++last, { resolve, reject })
        socket.send(JSON.stringify({ id: last, method, params }))
      }),
    close: () => socket.close(),
  }
}

async function addressOf(): Promise<string> {
  for (const began = performance.now(); ; await sleep(50)) {
    try {
      const [target] = (await (await fetch(`http://127.0.0.1:${PORT}/json/list`)).json()) as { webSocketDebuggerUrl: string }[]
      if (target) return target.webSocketDebuggerUrl
    } catch (error) {
      if (performance.now() - began > OPEN_MS_MAX) throw error
    }
  }
}
