/** The members of PD: their identities, joining, changes of membership, and the feature level. */
@Internal
@NullMarked
package io.quorate.placement.node.member;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
