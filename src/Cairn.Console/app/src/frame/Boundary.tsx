import { Component, type ReactNode } from 'react';
import { Failure } from '../parts/Answers';

/**
 * A screen that fails leaves the rest of the page usable. It also happens after an update of the store: the old page asks for files
 * that are gone, and a reload brings the new one.
 */
export class Boundary extends Component<{ children: ReactNode }, { error: unknown }> {
  override state = { error: null as unknown };

  static getDerivedStateFromError(error: unknown) {
    return { error };
  }

  override render() {
    return this.state.error === null ? (
      this.props.children
    ) : (
      <Failure title="This page failed to load." error={this.state.error} retry={() => location.reload()} />
    );
  }
}
