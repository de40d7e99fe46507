import {render} from "preact";
import {token} from "./api/session";
import {Shell} from "./shell/Shell";
import {SignInPage} from "./shell/SignIn";

const Console = () => (token.value ? <Shell /> : <SignInPage />);

render(<Console />, document.getElementById("app")!);
