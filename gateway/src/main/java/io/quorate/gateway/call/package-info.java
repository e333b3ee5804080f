/** What all of etcd's calls share: errors, headers, key ranges, and limits of memory and time. */
@Internal
@NullMarked
package io.quorate.gateway.call;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
