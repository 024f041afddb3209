import { render } from 'preact'
import { App } from './app.tsx'
import { followLocation } from './location.ts'
import { watchSession } from './session.ts'

followLocation()
void watchSession()
render(<App />, document.body.appendChild(document.createElement('div')))
