export { createControllerApiHandler } from '../api/create-controller-api-handler';
