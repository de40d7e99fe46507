import {useEffect} from "preact/hooks";
import {ApiError} from "../../shared/twirp";
import {admin, dryRun, noteWrite} from "../api/client";
import {useAction} from "../api/query";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, toast} from "../ui/feedback";
import {PlanView} from "./Changes";
import {GuardField, guardHeaders} from "./Guards";

/** Shows the plan of a RollbackRequest, and records it only if the catalog has not changed since. */
export function RollbackDialog({title, request, onClose}: {title: string; request: object; onClose(): void}) {
  // Not a query, because the plan must not change while the user confirms it.
  const plan = useAction(() => dryRun("Rollback", request));
  useEffect(() => void plan.run(), []);
  const rollBack = async ({comment, guard}: Record<string, string>) => {
    try {
      const {revision} = await admin(
        "Rollback",
        {...request, comment},
        {headers: {"Tandem-Expected-Revision": plan.data!.revision, ...(await guardHeaders(guard))}},
      );
      noteWrite(revision);
      toast(`Rolled back as revision ${revision}.`);
    } catch (error) {
      if (!(error instanceof ApiError && error.code === "aborted")) throw error;
      await plan.run();
      throw new Error("Another change was saved meanwhile. Check the new plan, and confirm again.");
    }
  };
  return (
    <Confirm
      title={title}
      verb="Roll back"
      destructive
      disabled={!plan.data?.changes.length}
      onConfirm={rollBack}
      onClose={onClose}
    >
      {plan.error ? <Failure error={plan.error} /> : <Loaded query={plan}>{(plan) => <PlanView {...plan} />}</Loaded>}
      <CommentField />
      <GuardField />
    </Confirm>
  );
}
