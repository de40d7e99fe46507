import {render} from "preact";
import {loadIssuer, returnFromProvider} from "./api/provider";
import {reloadHolder, token} from "./api/session";
import {SecretDialog} from "./forms/secret";
import {Shell} from "./shell/Shell";
import {SignInPage} from "./shell/SignIn";

const Console = () => (
  <>
    {token.value ? <Shell /> : <SignInPage />}
    <SecretDialog />
  </>
);

// The back button can revive the console of another project, with its token, even after the user has signed out.
addEventListener("pageshow", ({persisted}) => persisted && location.reload());

// Before the first page, so that neither the form nor the controls change under the user's hands.
Promise.all([loadIssuer(), reloadHolder().then(returnFromProvider)]).then(() =>
  render(<Console />, document.getElementById("app")!),
);
