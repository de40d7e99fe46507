//! Runs policy tests, and stores those that every change must pass.
//!
//! A *policy test* is an imaginary inbound call together with the routing that it must get, such as its trunk, rule or
//! room.

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, Outcome};
use tandem_catalog::Command;
use tandem_dispatch::policy_tests::{attempt, run};
use tandem_wire::admin as wire;

use super::{ExplainService, from_wire, to_wire};
use crate::changes_to_wire::policy_test;

/// The maximum number of failed tests that get a cause, which may take a search of the catalog.
const MAX_EXPLAINED: usize = 32;

impl ExplainService {
    pub(crate) async fn run_policy_tests(
        &self,
        context: &Context,
        request: wire::RunPolicyTestsRequest,
    ) -> Outcome<wire::RunPolicyTestsResponse> {
        // The grant to read is not enough, because tests could be used to guess PINs.
        context.caller.check(Grant::SipAdmin)?;
        on_blocking_thread(self, move |this| this.run_tests(request)).await?
    }

    fn run_tests(
        &self,
        request: wire::RunPolicyTestsRequest,
    ) -> Outcome<wire::RunPolicyTestsResponse> {
        let stored = self.plane.routing();
        let tests = if request.tests.is_empty() {
            stored.catalog().policy_tests().to_vec()
        } else {
            from_wire::policy_tests(self.plane.vault(), request.tests)?
        };
        let routing = self.drafted(&stored, request.draft)?;
        let mut results = Vec::new();
        let mut explained = 0;
        for test in &tests {
            let (routed, failures) = run(&routing, test);
            let mut cause = String::new();
            if !failures.is_empty() && explained < MAX_EXPLAINED {
                explained += 1;
                cause = routing.explain(&attempt(test), &routed).cause;
            }
            results.push(wire::PolicyTestResult {
                test: Some(policy_test(test)),
                passed: failures.is_empty(),
                failures,
                actual: Some(to_wire::routing(&routed)),
                cause,
            });
        }
        let revision = stored.catalog().revision();
        Ok(Answer::at(
            revision,
            wire::RunPolicyTestsResponse {
                revision: revision.0,
                results,
            },
        ))
    }

    pub(crate) async fn require_policy_tests(
        &self,
        context: &Context,
        request: wire::PolicyTests,
    ) -> Outcome<wire::PolicyTests> {
        context.caller.check(Grant::SipAdmin)?;
        let tests = from_wire::policy_tests(self.plane.vault(), request.tests)?;
        let required = wire::PolicyTests {
            tests: tests.iter().map(policy_test).collect(),
        };
        let receipt = self
            .commands
            .execute(context, Command::SetPolicyTests(tests))
            .await?;
        Ok(Answer::at(receipt.revision, required))
    }
}
