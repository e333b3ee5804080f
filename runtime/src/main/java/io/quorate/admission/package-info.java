/**
 * Admission control: fair shares of a process for its clients, and the budget of background work.
 */
@Internal
@NullMarked
package io.quorate.admission;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
