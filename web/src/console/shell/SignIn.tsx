import {LogIn} from "lucide-preact";
import {useState} from "preact/hooks";
import {Brand, Button, Card, Field, Form, Segments} from "../../shared/components";
import {TOKEN_HOURS, signToken} from "../../shared/token";
import {issuer, leaveForProvider, signInFailure} from "../api/provider";
import {useAction} from "../api/query";
import {signIn} from "../api/session";
import {Failure} from "../ui/feedback";

const KEY_CLAIMS = {sub: "console", sip: {admin: true, call: true}, video: {roomList: true, roomRecord: true}};

function ProviderButton() {
  const action = useAction(leaveForProvider);
  return (
    <div class="vstack gap-3">
      <Failure error={action.error ?? signInFailure.value} />
      <Button look="primary" icon={LogIn} busy={action.busy} onClick={() => action.run()}>
        Sign in with single sign-on
      </Button>
      <small>You sign in at {new URL(issuer.value).host}. Or use an API key or a token:</small>
    </div>
  );
}

export function SignInForm() {
  return (
    <>
      {issuer.value && <ProviderButton />}
      <CredentialsForm />
    </>
  );
}

function CredentialsForm() {
  const [method, setMethod] = useState("key");
  const action = useAction(({key, secret, token}: Record<string, string>) =>
    signIn(method === "key" ? signToken(key.trim(), secret, KEY_CLAIMS) : token.trim()),
  );
  return (
    <Form onSubmit={action.run}>
      <Segments label="Credentials" options={{key: "API key", token: "Token"}} value={method} onValue={setMethod} />
      {method === "key" ? (
        <>
          <Field label="API key" name="key" autocomplete="username" required />
          <Field
            label="API secret"
            name="secret"
            autocomplete="current-password"
            secret
            required
            hint={`The secret signs a token for ${TOKEN_HOURS} hours. It is neither sent nor stored.`}
          />
        </>
      ) : (
        <Field
          label="Token"
          name="token"
          rows={5}
          autocomplete="off"
          required
          hint="The grant sip.read lets you look, and sip.admin lets you edit."
        />
      )}
      <Failure error={action.error} />
      <Button type="submit" look={issuer.value ? "plain" : "primary"} busy={action.busy}>
        Sign in
      </Button>
    </Form>
  );
}

export function SignInPage() {
  return (
    <main class="sign-in vstack gap-4">
      <Brand />
      <div>
        <h1>Sign in to the console</h1>
        <small>{location.host}</small>
      </div>
      <Card>
        <SignInForm />
      </Card>
    </main>
  );
}
