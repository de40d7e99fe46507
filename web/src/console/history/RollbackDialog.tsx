import {useEffect, useState} from "preact/hooks";
import {Alert, Checkbox} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {dryRun} from "../api/client";
import {useAction} from "../api/query";
import {isOutdated, save} from "../forms/save";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, toast} from "../ui/feedback";
import {PlanView} from "./Changes";
import {GuardField} from "./Guards";

/** If later changes stand in the way, this is the plan that overrides them. Force does not help against other conflicts. */
async function planOf(request: object) {
  try {
    return {...(await dryRun("Rollback", request)), force: false};
  } catch (error) {
    if (!(error instanceof ApiError && error.meta.conflicts_with)) throw error;
    return {...(await dryRun("Rollback", {...request, force: true})), force: true};
  }
}

/** Shows the plan of a RollbackRequest, and records it only if the catalog has not changed since. */
export function RollbackDialog({title, request, onClose}: {title: string; request: object; onClose(): void}) {
  // Not a query, because the plan must not change while the user confirms it.
  const plan = useAction(() => planOf(request));
  const [agrees, setAgrees] = useState(false);
  useEffect(() => void plan.run(), []);
  const rollBack = async ({comment, guard}: Record<string, string>) => {
    const {revision: expected, force} = plan.data!;
    try {
      const {revision} = await save("Rollback", {...request, force}, {comment, guard, expected});
      toast(`Rolled back as revision ${revision}.`);
    } catch (error) {
      if (!isOutdated(error)) throw error;
      setAgrees(false);
      await plan.run();
      throw new Error("Another change was saved meanwhile. Check the new plan, and confirm again.");
    }
  };
  return (
    <Confirm
      title={title}
      verb="Roll back"
      destructive
      disabled={!plan.data?.changes.length || (plan.data.force && !agrees)}
      onConfirm={rollBack}
      onClose={onClose}
    >
      {plan.data?.force && (
        <Alert tone="warning" title="Later changes stand in the way" announce>
          <p>
            These objects have changed again, or others now use them. The plan below shows all that this rollback takes
            back. To keep the later changes, cancel, and edit the objects instead.
          </p>
          <Checkbox label="Roll back anyway, and discard the later changes" checked={agrees} onValue={setAgrees} />
        </Alert>
      )}
      {plan.error ? <Failure error={plan.error} /> : <Loaded query={plan}>{(plan) => <PlanView {...plan} />}</Loaded>}
      <CommentField />
      <GuardField />
    </Confirm>
  );
}
