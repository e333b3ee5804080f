/** The client of etcd's API that benchmarks and soaks share. */
@NullMarked
package io.quorate.soak.etcd;

import org.jspecify.annotations.NullMarked;
