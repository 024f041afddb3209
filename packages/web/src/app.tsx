import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useErrorBoundary } from 'preact/hooks'
import { NavigationBar, Brand } from './navigation-bar.tsx'
import { classes, Empty, Loading, Title, Toasts } from './kit/index.ts'
import { currentLocation } from './location.ts'
import { LoginScreen } from './login.tsx'
import { ConnectionBanner } from './connection-banner.tsx'
import { Dock, screenAt } from './screens.ts'
import { connectionLoss, session } from './session.ts'

/** An error boundary: if one screen throws, the navigation bar remains usable. */
function ErrorBoundary({ children }: { readonly children: ComponentChildren }): VNode {
  const [error, retry] = useErrorBoundary(reportError) as [unknown, () => void]
  useEffect(() => retry(), [currentLocation.value])
  if (error === undefined) return <>{children}</>
  return (
    <Empty
      title="This screen has failed to render"
      action={<button onClick={retry}>Try again</button>}
    >
      This is a bug in the web console, not a cluster problem. See the browser’s developer console
      for details.
    </Empty>
  )
}

function CurrentScreen(): VNode {
  const { path } = currentLocation.value
  const found = screenAt(path)
  // The tabs of one topic or group share state; a different name remounts the screen.
  const key = JSON.stringify(path.slice(0, 2))
  useEffect(() => scrollTo(0, 0), [key])
  if (found !== null) return <found.Screen key={key} {...found.params} />
  return (
    <>
      <Title name="Page not found" />
      <Empty title="No page exists at this URL" action={<a href="#/">Go to the overview</a>} />
    </>
  )
}

const MinimalLayout = ({ children }: { readonly children: ComponentChildren }): VNode => (
  <>
    <header class="top bare">
      <Brand />
    </header>
    <main>{children}</main>
  </>
)

export function App(): VNode {
  const current = session.value
  if (current === undefined)
    return (
      <MinimalLayout>
        {connectionLoss.value === null ? (
          <Loading />
        ) : (
          <Empty title={connectionLoss.value.sentence}>Retrying automatically.</Empty>
        )}
      </MinimalLayout>
    )
  if (current.principal === null)
    return (
      <MinimalLayout>
        <LoginScreen session={current} />
      </MinimalLayout>
    )
  return (
    <>
      <NavigationBar session={current} />
      <ConnectionBanner nodeId={current.nodeId} />
      <main
        key={`${current.principal} ${current.isLoggedIn}`}
        class={classes(connectionLoss.value && 'past')}
      >
        <ErrorBoundary>
          <CurrentScreen />
        </ErrorBoundary>
      </main>
      {current.lab && <Dock />}
      <Toasts />
    </>
  )
}
