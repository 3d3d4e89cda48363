export { MirrorCoordinator } from './mirror-coordinator';
