// Makes a process on Linux take Sepiola's ways for macOS. Loaded before all else, by NODE_OPTIONS.
process.env.npm_config_platform = 'linux' // which of its native builds LevelDB loads
Object.defineProperty(process, 'platform', { value: 'darwin' })
