import { render } from 'preact'
import { App } from './app.tsx'
import { watchFocus } from './focus.ts'
import { currentLocation, watchLocation } from './location.ts'
import { screenAt } from './screens.ts'
import { watchSession } from './session.ts'

watchLocation()
watchFocus()
void watchSession()
// The screen is rendered only once the session is known.
screenAt(currentLocation.value.path)?.Screen.preload?.()
render(<App />, document.body.appendChild(document.createElement('div')))
