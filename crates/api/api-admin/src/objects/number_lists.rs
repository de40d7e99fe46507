//! Separates an object from its lists of numbers, which can be long. Converting them into a message and then into a
//! document would allocate each number several times.

use std::mem::take;
use std::sync::Arc;

use tandem_catalog::Object;
use tandem_model::PhoneNumber;

/// A copy of the object without numbers, and its lists with the names of their fields. Empty lists are left out.
pub(super) fn split(object: &Object) -> (Object, Vec<(&'static str, Vec<PhoneNumber>)>) {
    let mut rest = object.clone();
    let mut lists = match &mut rest {
        Object::InboundTrunk(trunk) => {
            let spec = &mut Arc::make_mut(trunk).spec;
            vec![
                ("numbers", take(&mut spec.numbers)),
                ("allowed_numbers", take(&mut spec.allowed_numbers)),
            ]
        }
        Object::OutboundTrunk(trunk) => {
            vec![("numbers", take(&mut Arc::make_mut(trunk).spec.numbers))]
        }
        Object::DispatchRule(rule) => {
            let scope = &mut Arc::make_mut(rule).spec.scope;
            vec![
                ("numbers", take(&mut scope.numbers)),
                ("inbound_numbers", take(&mut scope.inbound_numbers)),
            ]
        }
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) | Object::Account(_) => {
            Vec::new()
        }
    };
    lists.retain(|(_, list)| !list.is_empty());
    (rest, lists)
}
