// Writes the JSON Schema of a setup file, which the package ships for editors.
import { setupSchema } from '../src/rgw/gateway/setup/format.ts'
import { writeGenerated } from './generated-pages.ts'

writeGenerated('deploy/setup.schema.json', setupSchema())
