/** Commands that manage authentication, users and roles. */
@NullMarked
package io.quorate.cli.auth;

import org.jspecify.annotations.NullMarked;
