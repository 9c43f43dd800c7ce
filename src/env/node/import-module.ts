// Imports a user's module. The build keeps this file outside the chunks, because the loader's scripts cannot call `import()`.

export const importModule = (url: string): Promise<Readonly<Record<string, unknown>>> => import(url)
