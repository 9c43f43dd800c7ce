// `setImmediate` for a worker. Callbacks run in order, and all microtasks run between two callbacks, as the simulator requires.
//
// One task per callback would cost more than the simulated event itself. A browser also runs all microtasks after each event listener, so
// one message with many listeners can serve many callbacks. The worker receives the dashboard's requests between two such messages.

const CALLBACKS_PER_TASK = 256

const waiting: (() => void)[] = []
const { port1, port2 } = new MessageChannel()
let isPosted = false

function runNext(event: Event): void {
  const callback = waiting.shift()
  if (callback) callback()
  else {
    isPosted = false
    event.stopImmediatePropagation()
  }
}

// Each listener needs its own function, because identical listeners are registered only once.
for (let i = 0; i < CALLBACKS_PER_TASK; i++) port1.addEventListener('message', (event) => runNext(event))
port1.addEventListener('message', () => port2.postMessage(0))
port1.start()

export function setImmediate(callback: () => void): void {
  waiting.push(callback)
  if (isPosted) return
  isPosted = true
  port2.postMessage(0)
}
