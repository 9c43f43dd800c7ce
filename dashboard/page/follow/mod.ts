// The view that follows a byte, and its part that other views show too.
export { RedundancyEditor } from './redundancy.tsx'
export { Follow } from './view.tsx'
