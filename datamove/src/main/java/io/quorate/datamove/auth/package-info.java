/** Keeps a copy as closed as its source. Internal to this module. */
@NullMarked
package io.quorate.datamove.auth;

import org.jspecify.annotations.NullMarked;
