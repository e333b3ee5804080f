/** Client of etcd clusters, for commands that copy data from or to them. */
@NullMarked
package io.quorate.datamove.etcd;

import org.jspecify.annotations.NullMarked;
