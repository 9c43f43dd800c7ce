// An SFTP server for any file system with the interface of node:fs/promises.

export { fingerprintOf, generateHostKey } from './keys.ts'
export { type SftpServer, type SftpServerOptions, serveSftp } from './server.ts'
