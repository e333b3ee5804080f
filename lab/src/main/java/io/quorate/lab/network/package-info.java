/** Three servers that are far apart, beside three members of etcd. */
@Internal
@NullMarked
package io.quorate.lab.network;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
