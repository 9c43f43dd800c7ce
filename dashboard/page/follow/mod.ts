// The view that follows a byte, and its part that other views show too.
export { Copies } from './copies.tsx'
export { Follow } from './view.tsx'
