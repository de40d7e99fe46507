import {admin} from "../api/client";

/** All pages of the list of projects. A customer gets only its own project. */
export async function loadProjects(search?: string) {
  let page = await admin("ListProjects", {search});
  const items = [...page.items];
  while (page.next_page_token) {
    page = await admin("ListProjects", {search, page_token: page.next_page_token});
    items.push(...page.items);
  }
  return {items, reservations_required: page.reservations_required};
}
