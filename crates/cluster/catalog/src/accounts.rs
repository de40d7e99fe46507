//! The SIP accounts of the catalog, with their indexes. An *account* has the credentials and settings with which phones
//! register and call.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::marker::PhantomData;
use std::ops::Bound;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use tandem_model::{Account, AccountId, PhoneNumber, normalize};

use crate::change::changed_keys;

/// All accounts, indexed by id, user and number. Cloning it is cheap: clones share structure.
///
/// An index entry is one pointer, and reads its key from the account. Maps would store each key a second time.
#[derive(Clone, Default, Debug)]
pub struct Accounts {
    /// The values are those of the keys. Without them, a comparison of two maps would not notice an update.
    by_id: OrdMap<Entry<Id>, Arc<Account>>,
    by_user: OrdSet<Entry<User>>,
    by_number: OrdSet<Entry<Number>>,
}

impl Accounts {
    /// The account of this id.
    #[must_use]
    pub fn by_id(&self, id: &str) -> Option<&Arc<Account>> {
        self.by_id.get(id)
    }

    /// The account of exactly this user, without URI escapes.
    #[must_use]
    pub fn by_user(&self, user: &str) -> Option<&Arc<Account>> {
        self.by_user.get(user).map(Entry::account)
    }

    /// The account of this user, or else another one, so that authentication can spend the same time on unknown users.
    /// `None` if there are no accounts.
    #[must_use]
    pub fn by_user_or_decoy(&self, user: &str) -> Option<&Arc<Account>> {
        let entry = self.by_user.get_next(user);
        entry.or_else(|| self.by_user.get_max()).map(Entry::account)
    }

    /// The account with this number, in any spelling.
    #[must_use]
    pub fn by_number(&self, number: &str) -> Option<&Arc<Account>> {
        // Normalizing may allocate, which calls should not pay for while no account has a number.
        if self.by_number.is_empty() {
            return None;
        }
        let number = normalize(number);
        self.by_number
            .get(without_plus(&number))
            .map(Entry::account)
    }

    /// The account that a caller reaches by dialling a user or a number.
    #[must_use]
    pub fn dialled(&self, text: &str) -> Option<&Arc<Account>> {
        self.by_user(text).or_else(|| self.by_number(text))
    }

    /// The account that an operator names by id, user or number.
    #[must_use]
    pub fn named(&self, text: &str) -> Option<&Arc<Account>> {
        self.by_id(text).or_else(|| self.dialled(text))
    }

    /// All accounts by ascending id.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<Account>> {
        self.by_id.values()
    }

    /// The accounts whose id sorts after this one, by ascending id.
    pub fn after_id<'a>(&'a self, id: &str) -> impl Iterator<Item = &'a Arc<Account>> + use<'a> {
        let range = (Bound::Excluded(id), Bound::Unbounded);
        self.by_id
            .range::<_, str>(range)
            .map(|(_, account)| account)
    }

    /// The accounts whose user sorts after this one, by ascending user.
    pub fn after_user<'a>(
        &'a self,
        user: &str,
    ) -> impl Iterator<Item = &'a Arc<Account>> + use<'a> {
        let range = (Bound::Excluded(user), Bound::Unbounded);
        self.by_user.range::<_, str>(range).map(Entry::account)
    }

    /// The ids of the accounts that differ in `other`.
    pub(crate) fn changed_ids<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = &'a AccountId> {
        changed_keys(&self.by_id, &other.by_id).map(|entry| &entry.0.id)
    }

    /// The number of accounts.
    #[must_use]
    pub fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Whether there is no account.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Adds an account, or replaces the one with its id.
    pub fn insert(&mut self, account: &Arc<Account>) {
        // The old user and number may differ from the new ones, and must leave their indexes.
        self.remove(&account.id);
        self.by_id.insert(Entry::new(account), Arc::clone(account));
        self.by_user.insert(Entry::new(account));
        if account.spec.number.is_some() {
            self.by_number.insert(Entry::new(account));
        }
    }

    /// Removes an account, if it exists.
    pub fn remove(&mut self, id: &AccountId) {
        if let Some(account) = self.by_id.remove(id.as_str()) {
            release(&mut self.by_user, &account);
            release(&mut self.by_number, &account);
        }
    }
}

/// Removes an account's entry, unless another account has taken the key: two may swap keys within one envelope.
fn release<K: Key>(index: &mut OrdSet<Entry<K>>, account: &Account) {
    let key = K::of(account);
    if index.get(key).is_some_and(|entry| entry.0.id == account.id) {
        index.remove(key);
    }
}

/// Stored numbers have no separators, so two spellings differ only in the `+`.
pub(crate) fn without_plus(number: &str) -> &str {
    number.strip_prefix('+').unwrap_or(number)
}

/// The field by which an index is ordered.
trait Key: Clone {
    fn of(account: &Account) -> &str;
}

#[derive(Clone, Debug)]
enum Id {}

impl Key for Id {
    fn of(account: &Account) -> &str {
        account.id.as_str()
    }
}

#[derive(Clone, Debug)]
enum User {}

impl Key for User {
    fn of(account: &Account) -> &str {
        &account.spec.user
    }
}

#[derive(Clone, Debug)]
enum Number {}

impl Key for Number {
    fn of(account: &Account) -> &str {
        without_plus(account.spec.number.as_ref().map_or("", PhoneNumber::as_str))
    }
}

/// An account that compares as its key.
#[derive(Clone, Debug)]
struct Entry<K>(Arc<Account>, PhantomData<K>);

impl<K> Entry<K> {
    fn new(account: &Arc<Account>) -> Self {
        Self(Arc::clone(account), PhantomData)
    }

    fn account(&self) -> &Arc<Account> {
        &self.0
    }
}

impl<K: Key> Borrow<str> for Entry<K> {
    fn borrow(&self) -> &str {
        K::of(&self.0)
    }
}

impl<K: Key> Ord for Entry<K> {
    fn cmp(&self, other: &Self) -> Ordering {
        K::of(&self.0).cmp(K::of(&other.0))
    }
}

impl<K: Key> PartialOrd for Entry<K> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<K: Key> PartialEq for Entry<K> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl<K: Key> Eq for Entry<K> {}
