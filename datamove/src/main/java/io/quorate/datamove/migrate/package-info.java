/** Copies a running etcd cluster with its revisions, and opens the new cluster in its place. */
@Api
@NullMarked
package io.quorate.datamove.migrate;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
