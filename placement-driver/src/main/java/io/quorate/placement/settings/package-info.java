/** The settings of the cluster, and how options and commands change them. Pure. */
@Internal
@NullMarked
package io.quorate.placement.settings;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
