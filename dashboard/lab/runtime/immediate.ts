// `setImmediate` for a worker: callbacks run in order, and all microtasks run between two of them, which the simulator relies on.
//
// A task for each callback would cost more than the simulated event itself. But a browser also runs all microtasks after each listener of an
// event that it dispatches, so one message with many listeners serves as many callbacks. Between two such messages the worker hears the page.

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

// A function of its own for each, or they would count as one listener.
for (let i = 0; i < CALLBACKS_PER_TASK; i++) port1.addEventListener('message', (event) => runNext(event))
port1.addEventListener('message', () => port2.postMessage(0))
port1.start()

export function setImmediate(callback: () => void): void {
  waiting.push(callback)
  if (isPosted) return
  isPosted = true
  port2.postMessage(0)
}
