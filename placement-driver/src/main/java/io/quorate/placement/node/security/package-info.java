/** Authentication, permissions and the audit log of requests to PD. */
@Internal
@NullMarked
package io.quorate.placement.node.security;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
