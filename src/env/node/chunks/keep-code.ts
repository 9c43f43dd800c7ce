// The `process` event with which a chunk asks the loader to save the code that has been compiled so far.

export const KEEP_CODE = 'sepiola:keep-code'
