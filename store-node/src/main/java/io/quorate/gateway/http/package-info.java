/** Plain HTTP on the gRPC port: etcd's JSON gateway, and pages for monitoring. */
@NullMarked
package io.quorate.gateway.http;

import org.jspecify.annotations.NullMarked;
