import { render } from 'preact'
import { App } from './app.tsx'
import { watchLocation } from './location.ts'
import { watchSession } from './session.ts'

watchLocation()
void watchSession()
render(<App />, document.body.appendChild(document.createElement('div')))
