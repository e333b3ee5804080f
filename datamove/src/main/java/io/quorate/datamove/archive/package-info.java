/** Archives of all changes with base backups: restores a cluster as of any archived revision. */
@Api
@NullMarked
package io.quorate.datamove.archive;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
