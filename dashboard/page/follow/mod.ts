// Exports the data path view, and the redundancy editor that the pools view also uses.
export { RedundancyEditor } from './redundancy.tsx'
export { Follow } from './view.tsx'
