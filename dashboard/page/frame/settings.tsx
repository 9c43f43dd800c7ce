// The theme and language selectors.
import { language, Segmented, themeChoice } from '../kit/mod.ts'
import { text } from './texts.ts'

export const Settings = () => (
  <>
    <Segmented
      label={text.theme}
      value={themeChoice.value}
      choices={(['auto', 'light', 'dark'] as const).map((one) => [one, text.themes[one]])}
      onChange={(one) => (themeChoice.value = one)}
    />
    <Segmented
      label={text.language}
      value={language.value}
      choices={[
        ['en', 'English'],
        ['zh', '中文'],
      ]}
      onChange={(one) => (language.value = one)}
    />
  </>
)
