import type { Session } from '@trimaran/console/sessions'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { asApiError } from './api.ts'
import { Field, Notice, useTitle } from './kit/index.ts'
import { logIn, loginNotice } from './session.ts'

function PasswordForm({ onDone }: { readonly onDone?: (() => void) | undefined }): VNode {
  const [isSubmitting, setSubmitting] = useState(false)
  const submit = async (form: HTMLFormElement): Promise<void> => {
    const fieldValue = (name: string): string =>
      (form.elements.namedItem(name) as HTMLInputElement).value
    setSubmitting(true)
    await logIn({ user: fieldValue('user'), password: fieldValue('password') }).then(
      onDone,
      (error: unknown) => (loginNotice.value = asApiError(error).message),
    )
    setSubmitting(false)
  }
  return (
    <form
      class="stack"
      onSubmit={event => {
        event.preventDefault()
        void submit(event.currentTarget)
      }}
    >
      <Field label="Username">
        <input name="user" autocomplete="username" autocapitalize="off" required autofocus />
      </Field>
      <Field label="Password">
        <input name="password" type="password" autocomplete="current-password" />
      </Field>
      <button class="main" disabled={isSubmitting}>
        Log in
      </button>
    </form>
  )
}

interface LoginProps {
  readonly session: Session
  readonly onDone?: () => void
}

export function Login({ session, onDone }: LoginProps): VNode {
  const takesPassword = session.login === 'password'
  // Hide the form if the password would be sent over plain HTTP. The server rejects such a login
  // too, but only after the password has crossed the network.
  const isExposed = takesPassword && session.needsPrivacy && !isSecureContext
  const notice = loginNotice.value?.replace(session.howToLogIn, '').trim()
  return (
    <>
      <p class="soft">{session.howToLogIn}</p>
      {notice && <Notice tone="bad">{notice}</Notice>}
      {isExposed && (
        <Notice tone="warn">
          This page was loaded over plain HTTP, so your password would be sent unencrypted. Use a
          node with http.ssl.enable=true, a TLS proxy, or a tunnel to localhost.
        </Notice>
      )}
      {takesPassword && !isExposed && <PasswordForm onDone={onDone} />}
    </>
  )
}

export function LoginScreen({ session }: LoginProps): VNode {
  useTitle('Log in')
  return (
    <section class="card login">
      <div class="stack">
        <h1>Log in</h1>
        <Login session={session} />
      </div>
    </section>
  )
}
