/** Plain HTTP on the gRPC port: etcd's JSON gateway, and pages for monitoring. */
@Internal
@NullMarked
package io.quorate.gateway.http;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
