/**
 * Users, roles, tokens and permission checks. PD stores the users and roles; stores and gateways
 * apply them.
 */
@NullMarked
package io.quorate.auth;

import org.jspecify.annotations.NullMarked;
