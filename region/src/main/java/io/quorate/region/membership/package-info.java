/** Changes of a region's replicas: adds learners, promotes them and removes peers. */
@Internal
@NullMarked
package io.quorate.region.membership;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
