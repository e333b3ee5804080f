/** Copies a running etcd cluster with its revisions, and opens the new cluster in its place. */
@NullMarked
package io.quorate.datamove.migrate;

import org.jspecify.annotations.NullMarked;
