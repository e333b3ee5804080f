/**
 * An operator who changes a cluster of servers with etcd's tools alone, under load and further
 * failures.
 */
@NullMarked
package io.quorate.soak.member;

import org.jspecify.annotations.NullMarked;
